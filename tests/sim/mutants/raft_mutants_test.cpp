// Proves that the hunt of bare Raft cores notices each fault of raft.diff.

#include "tests/sim/mutants/planted.hpp"
#include "tests/support/raft_hunt.hpp"

#include <doctest/doctest.h>

#include <csignal>
#include <cstdio>
#include <sys/wait.h>
#include <unistd.h>

namespace raft_mutants_test {

using namespace praetor;

/// A mutant that survives more seeds counts as unnoticed.
constexpr std::uint64_t seeds_max = 1000;
constexpr std::uint64_t traced_seeds_max = 40;

/// The hunt that is for this mutant.
auto hunt_for(const std::string& name) {
  return name == "counts_both_ids" ? tests::breaks_replacement
                                   : tests::breaks_raft;
}

/// The first seed that catches the planted fault; 0 for none.
std::uint64_t catching_seed(const std::string& name) {
  for (std::uint64_t seed = 1; seed <= seeds_max; ++seed)
    if (hunt_for(name)(seed, true))
      return seed;
  return 0;
}

TEST_CASE("the hunt catches every mutant of the Raft core" *
          doctest::skip(tests::mutants_are_slow)) {
  for (std::size_t i = 0; i < tests::raft_mutants.size(); ++i) {
    auto& name = tests::raft_mutants[i];
    // Only whole servers have their votes compared with their disks.
    if (!tests::is_wanted(name) || name == "unsaved_vote")
      continue;
    tests::raft_mutant = static_cast<int>(i) + 1;
    auto seed = catching_seed(name);
    tests::raft_mutant = 0;
    std::printf("%-26s caught by seed %llu of bare cores\n", name.c_str(),
                static_cast<unsigned long long>(seed));
    std::fflush(stdout);
    CHECK_MESSAGE(seed != 0, name, " went unnoticed");
    CHECK_MESSAGE(!hunt_for(name)(seed, false), name, " is not to blame");
  }
}

/// The run may end in a failed assertion; the steps up to there count.
bool is_refused_by_model(std::uint64_t seed) {
  static tests::model_trace trace;
  auto judge = [](int) {
    ::_exit(trace.check().find("violated") != std::string::npos);
  };
  std::fflush(nullptr);
  auto child = ::fork();
  if (child == 0) {
    ::close(STDERR_FILENO);
    std::signal(SIGABRT, judge);
    tests::trace_raft(seed, trace);
    judge(0);
  }
  int how = 0;
  return ::waitpid(child, &how, 0) == child && WIFEXITED(how) &&
         WEXITSTATUS(how) == 1;
}

TEST_CASE("the formal model refuses the steps of mutants" *
          doctest::skip(tests::mutants_are_slow)) {
  REQUIRE_MESSAGE(tests::has_spin(), "install the package spin");
  for (std::string name :
       {"commit_older_term", "acknowledge_unsaved", "leader_counts_unsaved",
        "apply_uncommitted", "snapshot_without_members", "vote_for_shorter_log",
        "votes_after_restart", "change_before_noop", "lease_from_receipt",
        "lease_after_transfer"}) {
    if (!tests::is_wanted(name))
      continue;
    auto& all = tests::raft_mutants;
    tests::raft_mutant =
        static_cast<int>(std::ranges::find(all, name) - all.begin()) + 1;
    std::uint64_t seed = 1;
    while (seed <= traced_seeds_max && !is_refused_by_model(seed))
      ++seed;
    tests::raft_mutant = 0;
    std::printf("%-26s refused by the model in seed %llu\n", name.c_str(),
                static_cast<unsigned long long>(seed));
    CHECK_MESSAGE(seed <= traced_seeds_max, name, " went unnoticed");
  }
}

} // namespace raft_mutants_test
