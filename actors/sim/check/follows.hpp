#pragma once

// Checks what a client was told that follows the changes of keys: each once, in
// order, none skipped, whichever servers it asked.

#include "actors/sim/check/watches.hpp"

namespace praetor::actors::sim {

/// What one client has heard of the keys below a prefix.
struct follow {
  std::uint32_t client = 0;
  std::string prefix;
  std::vector<applied_change> told;
  modify_index reached = 0; // it knows all changes up to this index
  /// But for these, after the first index and up to the second: a journal had
  /// forgotten them, and said so.
  std::vector<std::pair<modify_index, modify_index>> forgotten;
};

/// The first mistake, or an empty text. `changes` are all that were applied,
/// sorted by index.
std::string check_follow(const std::vector<applied_change>& changes,
                         const follow& what);

} // namespace praetor::actors::sim
