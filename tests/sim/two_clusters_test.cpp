// Two servers have each bootstrapped a cluster, and an operator joins them.

#include "actors/sim/world.hpp"

#include <doctest/doctest.h>
#include <spdlog/spdlog.h>

namespace praetor::actors::sim::two_clusters_test {

using namespace std::chrono_literals;

world_options two_clusters(std::uint64_t seed) {
  world_options options;
  options.seed = seed;
  options.nodes = 2;
  options.agents = 2;
  options.has_members = true;
  options.is_audited = false;
  options.has_several_logs = true;
  options.adjust = [subnet = options.subnet](node_options& node) {
    node.config.bootstrap_expect = 0;
    node.config.bootstrap = node.config.server;
    node.config.join.retry_join = {host_of(subnet, node.number % 2)};
  };
  return options;
}

// Registers a service at the client agent, and returns the servers that get it.
std::string servers_used(world& all, std::size_t client,
                         const std::string& name) {
  http::agent::register_service call;
  call.definition.service.id = call.definition.service.name = name;
  all.member_at(client)->ask(call);
  all.after_event();
  all.run_for(5s);
  std::string used;
  for (std::size_t i = 0; i < all.size(); ++i)
    if (all.at(i).is_up())
      all.at(i).newest()->catalog.each_instance(name, [&](const auto&) {
        used += std::to_string(i);
        return true;
      });
  return used;
}

TEST_CASE("client agents stay with their cluster in a merged pool") {
  spdlog::set_level(spdlog::level::off);
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    CAPTURE(seed);
    world all(two_clusters(seed));
    all.heal();
    all.run_for(5s);
    all.member_at(0)->ask(http::agent::join{host_of(all.chosen().subnet, 1)});
    REQUIRE(all.run_until(
        [&] { return all.member_at(2)->core().present() == 4; }, 30s));
    CHECK(servers_used(all, 2, "live") == "0");
    CHECK(servers_used(all, 3, "trial") == "1");
    all.crash(0, {});
    CHECK(servers_used(all, 2, "restart").empty());
    all.run_for(30s);
    CHECK(servers_used(all, 2, "replaced") == "1");
    REQUIRE(all.start(0));
    // Simulated nodes do not save their members.
    all.member_at(0)->ask(http::agent::join{host_of(all.chosen().subnet, 2)});
    all.run_for(30s);
    CHECK(servers_used(all, 2, "returned") == "0");
  }
}

} // namespace praetor::actors::sim::two_clusters_test
