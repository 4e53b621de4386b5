// Whole servers with gossip and autopilot keep two promises: a live node never
// loses a session early, and after healing every live server votes again.

#include "actors/leader/time_limits.hpp"
#include "actors/sim/world.hpp"
#include "tests/support/proposals.hpp"

#include <caf/send.hpp>
#include <doctest/doctest.h>
#include <spdlog/spdlog.h>

namespace sessions_and_voters_test {

using namespace praetor;
using namespace praetor::actors::sim;
using namespace std::chrono_literals;

constexpr std::uint64_t seeds = 4;
const session_id test_session(36, '7');

world_options with_members(std::uint64_t seed, std::size_t servers) {
  spdlog::set_level(spdlog::level::off);
  world_options options;
  options.seed = seed;
  options.nodes = servers;
  options.has_members = true;
  options.agents = 1;
  options.drift_ppm_max = 0;
  options.adjust = [](node_options& server) {
    server.config.autopilot.cleanup_dead_servers = true;
  };
  return options;
}

bool all_vote(world& cluster) {
  auto leader = cluster.leader();
  return leader &&
         cluster.at(*leader).core()->committed_members().voters.size() ==
             cluster.size();
}

bool has_session(world& cluster) {
  for (std::size_t i = 0; i < cluster.size(); ++i)
    if (auto state = cluster.at(i).newest();
        !state || !state->catalog.session(test_session))
      return false;
  return true;
}

/// Creates a session of the client agent that depends on its `serfHealth`.
void create_session(world& cluster, span exact_ttl) {
  auto agent = cluster.name_of(cluster.size());
  auto is_registered = [&] {
    return all_vote(cluster) && cluster.at(*cluster.leader())
                                    .newest()
                                    ->catalog.check(agent, "serfHealth");
  };
  REQUIRE(cluster.run_until(is_registered, 60s));
  model::session_create command;
  command.session.id = test_session;
  command.session.node = agent;
  command.session.node_checks = {"serfHealth"};
  command.ttl = exact_ttl;
  REQUIRE(cluster.leader());
  caf::anon_send(cluster.at(cluster.leader().value_or(0)).handles().sessions,
                 actors::at::propose::value,
                 tests::received_proposal(model::encode(command)));
  cluster.after_event();
  REQUIRE(cluster.run_until([&] { return has_session(cluster); }, 1s));
}

void isolate(world& cluster, std::size_t station) {
  for (std::size_t other = 0; other < cluster.stations(); ++other)
    if (other != station) {
      cluster.net().cut(station, other);
      cluster.net().cut(other, station);
    }
}

TEST_CASE("a restart of all servers ends no session of a slow agent") {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    world cluster(with_members(seed, 3));
    REQUIRE(cluster.begin());
    create_session(cluster, {});
    for (std::size_t i = 0; i < cluster.size(); ++i)
      cluster.crash(i, {});
    isolate(cluster, cluster.size());
    for (std::size_t i = 0; i < cluster.size(); ++i)
      REQUIRE(cluster.start(i));
    REQUIRE(cluster.run_for(60s));
    CHECK(has_session(cluster));
    // An agent that never returns does lose it.
    CHECK(cluster.run_until([&] { return !has_session(cluster); }, 60s));
    CHECK_MESSAGE(cluster.is_sound(), cluster.checks().violation());
  }
}

TEST_CASE("steps of wall clocks and new leaders do not move a session's end") {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    prng random(seed);
    world cluster(with_members(seed, 3));
    REQUIRE(cluster.begin());
    create_session(cluster, 60s);
    auto end = cluster.time.now() + 60s;
    while (cluster.time.now() + 6s < end) {
      for (std::size_t i = 0; i < cluster.size(); ++i)
        cluster.at(i).wall_step =
            1h * (static_cast<std::int64_t>(random.below(49)) - 24);
      if (auto leader = cluster.leader())
        cluster.at(*leader).transfer_leadership({});
      cluster.after_event();
      REQUIRE(cluster.run_for(5s));
    }
    REQUIRE(cluster.run_for(end - 500ms - cluster.time.now()));
    CHECK(has_session(cluster));
    CHECK(cluster.run_until([&] { return !has_session(cluster); }, 5s));
    CHECK_MESSAGE(cluster.is_sound(), cluster.checks().violation());
  }
}

TEST_CASE("a session without checks lasts for its TTL on a removed server") {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    world cluster(with_members(seed, 5));
    REQUIRE(cluster.begin());
    REQUIRE(cluster.run_for(5s));
    REQUIRE(all_vote(cluster));
    auto& leader = cluster.at(cluster.leader().value_or(0));
    auto& paused = cluster.at((leader.number() + 1) % cluster.size());
    model::session_create command;
    command.session.id = test_session;
    command.session.node = paused.name();
    command.ttl = 60s;
    caf::anon_send(leader.handles().sessions, actors::at::propose::value,
                   tests::received_proposal(model::encode(command)));
    cluster.after_event();
    REQUIRE(cluster.run_until([&] { return has_session(cluster); }, 1s));
    paused.pause();
    REQUIRE(cluster.run_for(55s));
    CHECK_FALSE(all_vote(cluster));
    auto state = leader.newest();
    CHECK(state->catalog.session(test_session));
    auto health = state->catalog.check(paused.name(), "serfHealth");
    CHECK((health && health->status == model::check_status::critical));
    CHECK(cluster.run_until(
        [&] { return !leader.newest()->catalog.node(paused.name()); }, 15s));
    CHECK_MESSAGE(cluster.is_sound(), cluster.checks().violation());
  }
}

TEST_CASE("two of three servers have a leader after the third was down long") {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    world cluster(with_members(seed, 3));
    REQUIRE(cluster.begin());
    REQUIRE(cluster.run_until([&] { return all_vote(cluster); }, 60s));
    cluster.crash(2, {});
    REQUIRE(cluster.run_for(60s));
    cluster.crash(1, {});
    REQUIRE(cluster.run_until([&] { return !cluster.leader(); }, 20s));
    REQUIRE(cluster.start(2));
    CHECK(cluster.run_until([&] { return cluster.leader().has_value(); }, 60s));
    CHECK_MESSAGE(cluster.is_sound(), cluster.checks().violation());
  }
}

TEST_CASE("servers that autopilot removed in a partition vote again") {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    prng random(seed);
    world cluster(with_members(seed, 5));
    REQUIRE(cluster.begin());
    for (int round = 0; round < 2; ++round) {
      REQUIRE(cluster.run_until([&] { return all_vote(cluster); }, 120s));
      auto first = random.below(cluster.size());
      isolate(cluster, first);
      isolate(cluster, (first + 1) % cluster.size());
      REQUIRE(cluster.run_for(20s));
      CHECK_FALSE(all_vote(cluster));
      cluster.heal();
    }
    CHECK(cluster.run_until([&] { return all_vote(cluster); }, 120s));
    CHECK_MESSAGE(cluster.is_sound(), cluster.checks().violation());
  }
}

} // namespace sessions_and_voters_test
