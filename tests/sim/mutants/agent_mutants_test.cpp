// The mutants that the core tier looks for. PRAETOR_SIM_FAULT names only one.

#include "tests/sim/mutants/detection.hpp"
#include "tests/sim/mutants/planted.hpp"

namespace agent_mutants_test {

using namespace praetor;

TEST_CASE("random seeds detect each mutant that applications would notice") {
  for (const auto& name : tests::agent_mutants) {
    ++tests::agent_mutant;
    if (tests::is_wanted(name))
      tests::check_is_detected(name, tests::application_runs());
  }
  tests::agent_mutant = 0;
}

TEST_CASE("random seeds detect a vote that is sent without being saved") {
  const auto& names = tests::raft_mutants;
  tests::raft_mutant =
      static_cast<int>(std::ranges::find(names, "unsaved_vote") -
                       names.begin()) +
      1;
  tests::check_is_detected("unsaved_vote", tests::short_runs());
  tests::raft_mutant = 0;
}

TEST_CASE("a seed of the applications shrinks to a short scenario") {
  tests::agent_mutant = 1;
  CHECK(tests::check_shrinks(tests::application_runs(), tests::agent_mutant) <=
        12);
}

} // namespace agent_mutants_test
