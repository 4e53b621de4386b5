// A follower whose disk is full relays DNS queries to the leader.

#include "actors/sim/applications/wire.hpp"

#include <doctest/doctest.h>
#include <spdlog/spdlog.h>

namespace relayed_dns_test {

using namespace praetor::actors::sim;
using namespace std::chrono_literals;

TEST_CASE("a relayed DNS query keeps the domain of its client agent") {
  spdlog::set_level(spdlog::level::off);
  world_options options;
  options.nodes = 3;
  options.has_members = true;
  options.agents = 3;
  options.adjust = [](node_options& node) {
    if (!node.config.server)
      node.config.domain = "own.";
  };
  for (std::size_t server = 0; server < options.nodes; ++server) {
    world cluster(options);
    REQUIRE(cluster.begin());
    REQUIRE(cluster.run_for(10s));
    cluster.at(server).disk.set_room(0);
    apps::send_http(cluster, (server + 1) % options.nodes,
                    {"PUT", "/v1/kv/large", {}, std::string(100'000, 'x')},
                    [](const apps::http_response&) {});
    REQUIRE(cluster.run_for(5s));
    std::size_t resolved = 0;
    for (auto host = cluster.size(); host < cluster.stations(); ++host)
      apps::send_dns(cluster, host, cluster.name_of(host) + ".node.own", true,
                     [&](const apps::dns_result& addresses, bool) {
                       resolved += addresses ? addresses->size() : 0;
                     });
    REQUIRE(cluster.run_for(10s));
    CHECK(resolved == options.agents);
  }
}

} // namespace relayed_dns_test
