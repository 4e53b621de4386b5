// The invariant on restarts of agents is checked in every run with members.

#include "actors/sim/faults/faults.hpp"
#include "actors/sim/run.hpp"

#include <doctest/doctest.h>
#include <spdlog/spdlog.h>

namespace praetor::actors::sim::agent_restart_test {

using namespace std::chrono_literals;

std::string failure_with(std::uint64_t seed, span status_max_age) {
  run_options options;
  options.world.seed = seed;
  options.world.nodes = 3;
  options.world.adjust = [status_max_age](node_options& server) {
    server.config.checks_policy.status_max_age = status_max_age;
  };
  options.storm_time = 20s;
  options.faults = find_profile("members");
  return run(options).violation;
}

TEST_CASE("a restart makes a passing check critical only if so configured") {
  spdlog::set_level(spdlog::level::off);
  constexpr std::uint64_t seeds_max = 100;
  std::uint64_t seed = 1;
  while (failure_with(seed, 0s).find("made its passing check critical") ==
         std::string::npos)
    REQUIRE(++seed <= seeds_max);
  CHECK(failure_with(seed, 1min) == "");
}

} // namespace praetor::actors::sim::agent_restart_test
