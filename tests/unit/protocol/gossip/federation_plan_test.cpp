#include "protocol/gossip/federation_plan.hpp"

#include "protocol/gossip/gateway_address.hpp"

#include <doctest/doctest.h>

namespace praetor::gossip::federation_plan_test {
namespace {

model::service_entry gateway(const std::string& host, const char* status,
                             const char* exposes = "1") {
  model::service service;
  service.address = host;
  service.port = 1;
  service.tagged_addresses.emplace()["wan"] = {.address = host, .port = 2};
  service.meta.emplace()[model::wan_federation_meta] = exposes;
  model::check check;
  check.status = status;
  return {.node = std::make_shared<model::node>(),
          .service = std::make_shared<model::service>(service),
          .checks = {std::make_shared<model::check>(check)}};
}

member server(const std::string& datacenter, const char* uses_gateways = "1") {
  return {.name = "node." + datacenter,
          .at = {.host = "10.0.0.1", .port = 1},
          .tags = pack_tags(
              {{"dc", datacenter}, {gateway_federation_tag, uses_gateways}})};
}

} // namespace

TEST_CASE("gossip uses gateways only between datacenters that both do") {
  CHECK(route_to(server("dc1"), server("dc2")).host == "dc2/node");
  CHECK(route_to(server("dc1"), server("dc1")).host == "10.0.0.1");
  CHECK(route_to(server("dc1"), server("dc2", "")).host == "10.0.0.1");
  CHECK(route_to(server("dc1", ""), server("dc2")).host == "10.0.0.1");
}

TEST_CASE("healthy local gateways come first, and failing ones last") {
  auto routes = plan_gateway_routes(
      {.datacenter = "dc2", .primary = "dc1", .primary_gateways = {"seed:3"}},
      {gateway("down", "critical"), gateway("up", "passing"),
       gateway("private", "passing", "")},
      {{.datacenter = "dc1", .gateways = {gateway("primary", "passing")}},
       {.datacenter = "dc3", .gateways = {gateway("third", "passing")}},
       {.datacenter = "dc4"}});
  using addresses = std::vector<std::string>;
  CHECK(routes.size() == 2);
  CHECK(routes["dc1"] == addresses{"up:1", "primary:2", "seed:3", "down:1"});
  CHECK(routes["dc3"] == addresses{"up:1", "down:1"});
}

TEST_CASE("a gateway's WAN address may lack its host or its port") {
  auto dialed = [](const model::service_address& wan) {
    auto entry = gateway("lan", "passing");
    auto service = std::make_shared<model::service>(*entry.service);
    service->tagged_addresses.emplace()["wan"] = wan;
    entry.service = service;
    auto routes =
        plan_gateway_routes({.datacenter = "dc2", .primary = "dc1"}, {},
                            {{.datacenter = "dc1", .gateways = {entry}}});
    return routes.at("dc1").at(0);
  };
  CHECK(dialed({.address = "wan", .port = 0}) == "wan:1");
  CHECK(dialed({.address = "", .port = 2}) == "lan:2");
}

TEST_CASE("a federation state outlasts failures and a short absence") {
  model::federation_state_list states{{.datacenter = "absent"},
                                      {.datacenter = "failed"},
                                      {.datacenter = "left"}};
  std::map<std::string, member> members{{"node.failed", server("failed")},
                                        {"node.left", server("left")}};
  members["node.failed"].status = member_status::failed;
  members["node.left"].status = member_status::left;
  federation_pruner pruner;
  CHECK(pruner.prune(states, members, instant()));
  CHECK_FALSE(
      pruner.prune(states, members, instant(federation_absence_max / 2)));
  CHECK(pruner.prune(states, members, instant(federation_absence_max)));
  REQUIRE(states.size() == 1);
  CHECK(states.front().datacenter == "failed");
}

} // namespace praetor::gossip::federation_plan_test
