// Bare Raft cores in a storm of faults; tests/sim/mutants proves that the same
// hunt catches broken ones.

#include "tests/support/raft_hunt.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

#include <set>

namespace raft_hunt_test {

using namespace praetor;

/// Takes some ten seconds on one slow core.
#if defined(PRAETOR_UNOPTIMIZED)
constexpr std::uint64_t seeds_by_default = 50;
#else
constexpr std::uint64_t seeds_by_default = 500;
#endif

TEST_CASE("no storm breaks a promise of Raft") {
  auto first = tests::seed();
  auto seeds = tests::sweep_size(seeds_by_default);
  for (auto seed = first; seed < first + seeds; ++seed) {
    CAPTURE(seed);
    REQUIRE(!tests::breaks_raft(seed, false));
  }
}

TEST_CASE("no lost disk breaks a promise of Raft") {
  auto first = tests::seed();
  auto seeds = tests::sweep_size(seeds_by_default);
  for (auto seed = first; seed < first + seeds; ++seed) {
    CAPTURE(seed);
    REQUIRE(!tests::breaks_replacement(seed, false));
  }
}

TEST_CASE("the formal model allows each step that the cores take") {
  REQUIRE_MESSAGE(tests::has_spin(), "install the package spin");
  auto first = tests::seed();
  auto seeds = tests::sweep_size(seeds_by_default / 10);
  std::set<tests::model_step> taken;
  for (auto seed = first; seed < first + seeds; ++seed) {
    CAPTURE(seed);
    tests::model_trace trace;
    tests::trace_raft(seed, trace);
    REQUIRE(trace.check() == "");
    for (auto& [step, count] : trace.counts())
      taken.insert(step);
  }
  if (seeds >= 50)
    CHECK(taken.size() == tests::model_steps);
}

} // namespace raft_hunt_test
