// Sweeps the profile `applications`; see actors/sim/applications/README.md.

#include "tests/sim/short_runs.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

#include <array>

namespace applications_hunt_test {

using namespace praetor;
using namespace praetor::actors::sim;

#if defined(__SANITIZE_ADDRESS__) || defined(PRAETOR_UNOPTIMIZED)
constexpr bool is_slow = true;
#else
constexpr bool is_slow = false;
#endif

caller_report sweep(std::size_t servers, std::uint64_t seeds) {
  auto options = tests::application_runs();
  options.each.world.nodes = servers;
  options.first_seed = tests::seed();
  options.seeds = is_slow ? 1 : tests::sweep_size(seeds);
  caller_report total;
  if (auto failed = hunt(options, [&](auto& run) { total.add(run.callers); }))
    FAIL("praetor sim --profile applications --nodes ", servers, " --seed ",
         failed->seed, "\n", failed->why);
  return total;
}

// These include the seeds that the mutants get, so only a mutant fails those.
TEST_CASE("applications see no violation of an invariant" *
          doctest::skip(is_slow)) {
  constexpr std::uint64_t seeds = 3000;
  auto total = sweep(3, seeds);
  CHECK(total.with_dead_instance > span{});
  CHECK(total.without_healthy_instance > span{});
  CHECK(total.with_error > span{});
}

TEST_CASE("the same invariants hold with five servers") {
  CHECK(sweep(5, 400).answers > 0);
}

struct rare_run {
  const char* faults;
  std::size_t servers;
  std::uint64_t seed;
};

// A sweep of the usual size is unlikely to meet these combinations of faults.
constexpr auto rare_runs = std::to_array<rare_run>({
    {"an outage during a hold", 3, 7'000'001},
    {"a full and slow disk", 3, 7'000'050},
    {"a late write in a rebuilt cluster", 3, 7'000'057},
    {"a restarted server with a hung disk", 5, 7'000'156},
    {"a restore during an agent's start", 3, 7'000'503},
    {"a restore without the node", 3, 7'000'673},
    {"two restores into new servers", 3, 7'100'313},
    {"a snapshot from a slow disk", 3, 7'100'515},
    {"two resets for one restore", 3, 8'000'363},
    {"a reply that a token's change overtakes", 3, 8'000'882},
    {"a lost disk with a pending fault", 3, 8'001'183},
    {"a follower whose reads are stuck", 3, 8'002'674},
    {"denials before a restore", 3, 8'100'430},
    {"a crash after a first TTL report", 5, 8'300'008},
    {"a return during an outage and a restore", 3, 8'300'198},
    {"watches at a server that is behind", 3, 8'401'039},
    {"a subscription without a read index", 3, 8'401'134},
    {"a leader test without a response", 5, 8'401'144},
    {"a blocking query that begins in an outage", 3, 8'701'730},
    {"a former role on a server without a leader", 3, 9'100'733},
    {"a refresh between two resets", 3, 9'202'178},
    {"a failure sent to an empty cluster", 5, 9'301'136},
    {"a renewal at a restarted server", 3, 9'301'475},
    {"a brief outage during a first probe", 3, 9'400'174},
    {"three addresses from a server in an outage", 3, 9'702'358},
    {"an election during a leader test", 3, 9'901'853},
    {"a restore just after a registration", 5, 10'000'660},
    {"a token revoked before and after a restore", 5, 10'101'832},
    {"a first poll at three servers", 3, 1314},
    {"three addresses that outlast a crash", 3, 2948},
    {"a comparison that exceeds the MTU", 5, 10'302'788},
    {"a view's lost response before an outage", 3, 10'308'521},
    {"a view's response that exceeds the MTU", 3, 10'310'277},
    {"a late reset at a server that is behind", 3, 10'406'633},
    {"a renewal at a paused server", 3, 10'601'421},
    {"a write at a follower that cannot catch up", 3, 11'200'001},
    {"a view at a server that crashes silently", 3, 11'300'794},
    {"old permissions from a server that was behind", 3, 11'701'977},
    {"new permissions in a write at a rebuilt cluster", 3, 11'741'175},
    {"a probe that hangs until just after an election", 3, 11'754'346},
    {"a blocking query that a restarted server completes", 3, 11'760'929},
    {"a view's lost response and reads without a leader", 3, 11'840'123},
    {"a dead leader's appends after a standstill", 5, 11'840'896},
    {"a token's last edit and its deletion at once", 3, 11'841'190},
    {"a failure that commits after a passing probe", 3, 11'864'291},
    {"a new watch that waits for a leader", 3, 11'900'555},
    {"two servers that join only each other", 5, 11'973'256},
    {"a role's template link across a restore", 5, 11'985'056},
    {"an agent whose only server has a hung disk", 5, 11'990'092},
    {"a reused index between two losses", 3, 12'002'661},
    {"a restore before a registration's response", 3, 12'012'318},
    {"a registration whose requests are all dropped", 3, 12'051'327},
    {"a restore that still lists the old servers", 5, 12'081'452},
    {"an outage while a new witness is tried", 3, 12'140'223},
});

TEST_CASE("rare faults violate no invariant" * doctest::skip(is_slow)) {
  for (const auto& [faults, servers, seed] : rare_runs) {
    auto options = tests::application_runs();
    options.each.world.nodes = servers;
    options.first_seed = seed;
    options.seeds = 1;
    if (auto failed = hunt(options, [](auto&) {}))
      FAIL_CHECK(std::string(faults), ": ", failed->why);
  }
}

TEST_CASE("without events, no caller has a wrong second") {
  auto options = tests::application_runs().each;
  options.rage = [](world& cluster, storm&) { cluster.heal(); };
  auto result = run(options);
  CHECK(result.violation.empty());
  const auto& callers = result.callers;
  CHECK(callers.observed > span{});
  CHECK(callers.with_dead_instance + callers.without_healthy_instance +
            callers.with_error ==
        span{});
}

} // namespace applications_hunt_test
