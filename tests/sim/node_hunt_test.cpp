// Hunts for seeds under which whole servers break a promise: the real actors
// on simulated disks and a simulated network. Seeds run in processes of their
// own, as a failed assertion ends one. tests/sim/mutants proves that the same
// hunt catches broken servers.
//
// PRAETOR_SIM_SEEDS sets the number of seeds; --seed N runs that one.

#include "actors/sim/hunt.hpp"
#include "tests/sim/short_runs.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>
#include <spdlog/spdlog.h>

#include <cstdio>
#include <cstdlib>

namespace node_hunt_test {

using namespace praetor;
using namespace praetor::actors::sim;
using tests::short_runs;
using namespace std::chrono_literals;

#if defined(__SANITIZE_ADDRESS__)
constexpr std::uint64_t seeds_by_default = 0; // too slow to find anything
constexpr bool is_slow = true;
#elif defined(PRAETOR_UNOPTIMIZED)
constexpr std::uint64_t seeds_by_default = 100;
constexpr bool is_slow = true;
#else
constexpr std::uint64_t seeds_by_default = 2000;
constexpr bool is_slow = false;
#endif

/// One in so many seeds runs with members too. Those runs take longer, as
/// agents compare themselves with the catalogue only each minute.
constexpr std::uint64_t member_seeds_share = 20;
constexpr std::uint64_t session_seeds_share = 5;
constexpr std::uint64_t history_seeds_share = 5;
constexpr std::uint64_t backlog_seeds_share = 10;

std::uint64_t seeds() {
  auto* text = std::getenv("PRAETOR_SIM_SEEDS");
  return text ? std::strtoull(text, nullptr, 10) : seeds_by_default;
}

TEST_CASE("no storm breaks a promise of whole servers" *
          doctest::skip(is_slow)) {
  auto chosen = short_runs();
  chosen.first_seed = tests::seed();
  chosen.seeds = tests::sweep_size(seeds());
  auto failed = hunt(chosen, [](auto& one) {
    CHECK_MESSAGE(!one.is_undecided, "no verdict on seed ", one.seed);
  });
  if (failed)
    FAIL("praetor sim --seconds 5 --seed ", failed->seed, "\n", failed->why);
}

// The checks compare each server's history with one that stays in memory.
TEST_CASE("history files survive crashes, full disks and snapshot transfers" *
          doctest::skip(is_slow)) {
  auto faults = profiles().front();
  for (auto damage : {fault_kind::bit_rot, fault_kind::stray_write,
                      fault_kind::read_error, fault_kind::call_error})
    std::erase(faults.kinds, damage);
  auto chosen = short_runs();
  chosen.each.faults = &faults;
  chosen.each.world.has_history_files = true;
  // A storm can prevent most writes, so it begins once there are files.
  chosen.each.rage = [](world& cluster, storm& injector) {
    auto has_files = [&] {
      return std::ranges::any_of(cluster.at(0).disk.paths(), [](auto& path) {
        return path.ends_with(".history");
      });
    };
    for (int second = 0; second < 120 && !has_files(); ++second)
      cluster.run_for(1s);
    if (!has_files())
      cluster.checks().violate("no history file was written");
    injector.rage(10s);
  };
  chosen.first_seed = tests::seed();
  chosen.seeds = tests::sweep_size(seeds() / history_seeds_share);
  if (auto failed = hunt(chosen, [](auto&) {}))
    FAIL("--seed ", failed->seed, "\n", failed->why);
}

// With gossip and agents: in the end all members see each other, and the
// catalogue has exactly the services and checks of the agents.
TEST_CASE("no storm parts the catalogue from the agents" *
          doctest::skip(is_slow)) {
  auto chosen = short_runs();
  chosen.each.faults = find_profile("members");
  chosen.first_seed = tests::seed();
  chosen.seeds = tests::sweep_size(seeds() / member_seeds_share);
  auto failed = hunt(chosen, [](auto&) {});
  if (failed)
    FAIL("praetor sim --profile members --seconds 5 --seed ", failed->seed,
         "\n", failed->why);
}

TEST_CASE("no live node loses a session early, and all servers vote again" *
          doctest::skip(is_slow)) {
  auto chosen = short_runs();
  chosen.each.faults = find_profile("sessions");
  chosen.first_seed = tests::seed();
  chosen.seeds = tests::sweep_size(seeds() / session_seeds_share);
  auto failed = hunt(chosen, [](auto&) {});
  if (failed)
    FAIL("praetor sim --profile sessions --seconds 5 --seed ", failed->seed,
         "\n", failed->why);
}

TEST_CASE("appliers that lag by seconds break no promise" *
          doctest::skip(is_slow)) {
  auto chosen = short_runs();
  chosen.each.faults = find_profile("backlog");
  chosen.first_seed = tests::seed();
  chosen.seeds = tests::sweep_size(seeds() / backlog_seeds_share);
  if (auto failed = hunt(chosen, [](auto&) {}))
    FAIL("praetor sim --profile backlog --seconds 5 --seed ", failed->seed,
         "\n", failed->why);
}

// With the first seeds a stray write damages the leader's newest snapshot,
// which was once sent to a lagging follower for ever. With the last one it
// takes an entry from a follower that has acknowledged it.
TEST_CASE("storms that once broke a promise break none") {
  spdlog::set_level(spdlog::level::off);
  for (std::uint64_t seed : {789, 6328, 11548, 300252, 111919}) {
    run_options chosen;
    chosen.world.seed = seed;
    chosen.storm_time = 5s;
    auto done = run(chosen);
    CHECK_MESSAGE(done.passed(), "seed ", seed);
  }
}

TEST_CASE("the same seed is the same run, and another is another" *
          doctest::skip(is_slow)) {
  auto chosen = short_runs();
  chosen.each.storm_time = 3s;
  chosen.seeds = 3;
  std::map<std::uint64_t, std::uint64_t> hashes;
  (void)hunt(chosen, [&](auto& one) { hashes[one.seed] = one.hash; });
  CHECK(hashes[1] != hashes[2]);
  (void)hunt(chosen, [&](auto& one) {
    CHECK_MESSAGE(hashes[one.seed] == one.hash, "seed ", one.seed);
  });
  std::printf("trace of seed 1: %016llx\n",
              static_cast<unsigned long long>(hashes[1]));
}

TEST_CASE("seeds that share a process run as they do alone" *
          doctest::skip(is_slow)) {
  auto chosen = short_runs();
  chosen.each.storm_time = 1s;
  chosen.seeds = 60;
  chosen.jobs = 2;
  std::vector<std::pair<std::uint64_t, std::uint64_t>> shared, alone;
  (void)hunt(chosen, [&](auto& x) { shared.emplace_back(x.seed, x.hash); });
  chosen.goes_on = true;
  (void)hunt(chosen, [&](auto& x) { alone.emplace_back(x.seed, x.hash); });
  CHECK(shared.size() == chosen.seeds);
  CHECK((shared == alone));
}

TEST_CASE("a hunt names the seed that ends its process" *
          doctest::skip(is_slow)) {
  auto chosen = short_runs();
  chosen.seeds = 100;
  for (std::uint64_t fatal : {1, 20, 21, 22}) {
    chosen.each.rage = [=](world& where, storm&) {
      PRAETOR_ASSERT(where.chosen().seed != fatal);
    };
    auto failed = hunt(chosen, [](auto&) {});
    REQUIRE(failed);
    CHECK(failed->seed == fatal);
    CHECK(failed->why.find("assertion failed") != std::string::npos);
  }
}

// The hash covers the bytes and times of all messages.
TEST_CASE("two runs of each profile are the same") {
  spdlog::set_level(spdlog::level::off);
  for (const auto& faults : profiles()) {
    run_options chosen;
    chosen.world.seed = 5;
    chosen.world.nodes = 3;
    chosen.storm_time = 1s;
    chosen.faults = &faults;
    auto done = run(chosen);
    CHECK(done.passed());
    CHECK_MESSAGE(done.hash == run(chosen).hash, std::string(faults.name));
  }
}

} // namespace node_hunt_test
