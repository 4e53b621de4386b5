// Proves that the hunt of whole servers notices mutants of the Raft core, of
// recovery, of members and of agents. PRAETOR_SIM_FAULT names the only one to
// hunt for.

#include "tests/sim/mutants/detection.hpp"
#include "tests/sim/mutants/node_mutants.hpp"
#include "tests/sim/mutants/planted.hpp"
#include "tests/sim/short_runs.hpp"

#include <doctest/doctest.h>

namespace node_mutants_test {

using namespace praetor;
using namespace praetor::actors::sim;

/// Whether the hunt of bare cores has to catch it: the servers of these runs
/// stay the same, so nobody changes the members of a term.
bool is_of_membership(const std::string& name) {
  return name.starts_with("change_before_") || name == "counts_both_ids";
}

void check_is_caught(const std::string& name,
                     const injected_faults& faults = {},
                     const profile* from = nullptr) {
  auto chosen = tests::short_runs();
  chosen.each.world.injected = faults;
  chosen.each.faults = from;
  tests::check_is_detected(name, chosen);
}

TEST_CASE("the hunt catches servers with a mutant of the Raft core" *
          doctest::skip(tests::mutants_are_slow)) {
  for (std::size_t i = 0; i < tests::raft_mutants.size(); ++i) {
    auto& name = tests::raft_mutants[i];
    if (!tests::is_wanted(name) || is_of_membership(name))
      continue;
    tests::raft_mutant = static_cast<int>(i) + 1;
    check_is_caught(name);
    tests::raft_mutant = 0;
  }
}

TEST_CASE("the hunt catches mutants of recovery, members, agents and journal" *
          doctest::skip(tests::mutants_are_slow)) {
  for (auto& one : tests::node_mutants()) {
    if (!tests::is_wanted(one.name))
      continue;
    check_is_caught(one.name, one.faults,
                    one.profile ? find_profile(one.profile) : nullptr);
  }
}

TEST_CASE("the hunt catches mutants of sessions and membership" *
          doctest::skip(tests::mutants_are_slow)) {
  for (std::size_t i = 0; i < tests::session_mutants.size(); ++i) {
    if (!tests::is_wanted(tests::session_mutants[i]))
      continue;
    tests::session_mutant = static_cast<int>(i) + 1;
    check_is_caught(tests::session_mutants[i], {}, find_profile("sessions"));
    tests::session_mutant = 0;
  }
}

TEST_CASE("a seed that catches a mutant shrinks to a story that blames it" *
          doctest::skip(tests::mutants_are_slow)) {
  auto mutant = std::ranges::find(tests::raft_mutants, "double_vote");
  REQUIRE(mutant != tests::raft_mutants.end());
  tests::raft_mutant =
      static_cast<int>(mutant - tests::raft_mutants.begin()) + 1;
  tests::check_shrinks(tests::short_runs(), tests::raft_mutant);
}

} // namespace node_mutants_test
