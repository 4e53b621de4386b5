#pragma once

// Makes a story that fails as short as it can be.

#include "actors/sim/scenario/play.hpp"

namespace praetor::actors::sim {

/// The run of a seed as a story, up to where it fails.
std::string story_of(const run_options& seed);

struct shrunk {
  std::string story;
  std::string failure; // empty: the story passes, and is as it was
  std::size_t tries = 0;
};

/// Leaves out steps while the story fails in the same way, until no single one
/// can go (delta debugging; Zeller and Hildebrandt, 2002). Each try runs in a
/// process of its own, as a failed assertion ends it.
shrunk shrink(const std::vector<step>& story,
              const injected_faults& injected = {});

} // namespace praetor::actors::sim
