// Servers share no Raft log with one that responds as a release before 0.6.0.

#include "actors/agent/agent.hpp"
#include "actors/messages/remote_interfaces.hpp"
#include "actors/sim/applications/wire.hpp"
#include "tests/support/seed.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>
#include <doctest/doctest.h>
#include <spdlog/spdlog.h>

namespace praetor::actors::sim::old_release_test {

using namespace std::chrono_literals;

constexpr std::size_t server_count = 3;

world_options options_for(std::uint64_t seed) {
  spdlog::set_level(spdlog::level::off);
  world_options options{.seed = seed, .nodes = server_count};
  options.agents = 0;
  options.has_members = true;
  return options;
}

struct mixed_cluster {
  explicit mixed_cluster(std::uint64_t seed) : all(options_for(seed)) {
    all.member_rules().equip = [this](std::size_t node, agent_context& agent) {
      if (has_old_tag.contains(node))
        caf::anon_send(agent.lan, at::update::value,
                       gossip::tag_map{{"praetor", "0.5.0"}});
    };
    REQUIRE(all.begin());
    REQUIRE(all.run_for(5s));
  }

  void restart_with_old_tag(std::size_t server) {
    all.crash(server, {});
    has_old_tag.insert(server);
    REQUIRE(all.start(server));
  }

  // The status of such a release does not say whether the server is current.
  void restart_as_old_release(std::size_t server) {
    restart_with_old_tag(server);
    auto& net = all.net();
    net.offer({server, net.at(server).life}, rpc_server_name,
              net.system().spawn([](caf::event_based_actor* self) {
                self->set_default_handler(caf::drop);
                return caf::behavior{[](at::call, const remote_request&) {
                  return remote_reply{.status = 200};
                }};
              }));
  }

  void upgrade(std::size_t server) {
    all.crash(server, {});
    has_old_tag.erase(server);
    REQUIRE(all.start(server));
  }

  /// Writes a key once the servers have met, and counts those that get it.
  std::size_t count_replicas(std::size_t writer, const std::string& key) {
    all.after_event();
    REQUIRE(all.run_for(10s));
    apps::send_http(all, writer, {"PUT", "/v1/kv/" + key, "", "x"},
                    [](const apps::http_response&) {});
    REQUIRE(all.run_for(10s));
    std::size_t replicas = 0;
    for (std::size_t server = 0; server < server_count; ++server)
      if (const auto state = all.at(server).newest())
        replicas += state->shard_for(key).get(key) ? 1 : 0;
    return replicas;
  }

  std::set<std::size_t> has_old_tag;
  world all;
};

TEST_CASE("only a server that responds as an old release is kept apart") {
  for (auto count = tests::sweep_size(20); count > 0; --count) {
    const auto seed = tests::seed() + count - 1;
    CAPTURE(seed);
    mixed_cluster cluster(seed);
    const std::size_t writer = seed % server_count;
    const auto second = (writer + 1) % server_count;
    const auto third = (writer + 2) % server_count;
    cluster.restart_as_old_release(third);
    CHECK(cluster.count_replicas(writer, "beside-one") == 2);
    cluster.restart_as_old_release(second);
    cluster.count_replicas(writer, "beside-two");
    CHECK_FALSE(cluster.all.at(writer).core()->is_leader());
    cluster.upgrade(second);
    cluster.upgrade(third);
    CHECK(cluster.count_replicas(writer, "upgraded") == server_count);
    cluster.restart_with_old_tag(third);
    CHECK(cluster.count_replicas(writer, "beside-a-tag") == server_count);
  }
}

} // namespace praetor::actors::sim::old_release_test
