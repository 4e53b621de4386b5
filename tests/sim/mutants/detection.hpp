#pragma once

// Seed sweeps that must fail, because a mutant is switched on.

#include "actors/sim/scenario/shrink.hpp"
#include "tests/sim/short_runs.hpp"

#include <doctest/doctest.h>
#include <fmt/core.h>

namespace praetor::tests {

/// Returns the first seed that fails; 0 if the mutant survives all that it
/// gets.
inline std::uint64_t check_is_detected(const std::string& name,
                                       actors::sim::hunt_options sweep) {
  sweep.seeds = 300;
  auto failed = hunt(sweep, [](auto&) {}).value_or(actors::sim::hunted());
  CHECK_MESSAGE(failed.seed > 0, name, " went unnoticed");
  CHECK_MESSAGE(failed.why.find("Segmentation fault") == std::string::npos,
                name, " crashed before any check noticed it");
  fmt::print("{:26} caught by seed {}: {}\n", name, failed.seed,
             failed.why.substr(0, failed.why.find('\n')));
  std::fflush(stdout);
  return failed.seed;
}

/// Shrinks a seed that detects the mutant, and switches that off. The scenario
/// must then pass. Returns the number of its steps.
inline std::size_t check_shrinks(actors::sim::hunt_options sweep, int& mutant) {
  sweep.each.world.seed = check_is_detected("the mutant to shrink", sweep);
  auto whole = actors::sim::parse_script(story_of(sweep.each));
  REQUIRE(whole);
  auto found = shrink(*whole);
  mutant = 0;
  fmt::print("# {}\n{}", found.failure, found.story);
  CHECK_FALSE(found.failure.empty());
  auto shorter = actors::sim::parse_script(found.story);
  REQUIRE(shorter);
  CHECK(shorter->size() < whole->size());
  CHECK(play(*shorter).passed());
  return shorter->size();
}

} // namespace praetor::tests
