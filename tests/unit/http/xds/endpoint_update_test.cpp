#include "http/xds/endpoint_update.hpp"

#include "tests/unit/http/xds/planning.hpp"

namespace praetor::http::xds::endpoint_update_test {
namespace {

using planning::db_proxies;

configuration plan_web(planning::api& agent) {
  return *agent.settle(
      [](mesh& view) { return configure_proxy(view, "web-proxy"); });
}

std::string health_response(const std::string& service_fields) {
  return R"([{"Node":{"Address":"10.0.0.2"},"Service":{)" + service_fields +
         "}}]";
}

} // namespace

TEST_CASE("an endpoint update has the same result as a complete plan") {
  planning::api agent;
  agent.bodies[planning::self] = planning::sidecar(R"("Mode":"transparent",)");
  agent.bodies["/v1/internal/intention-upstreams/web"] =
      R"([{"Name":"db","VirtualIPs":["240.0.0.1"]}])";
  auto before = plan_web(agent);
  REQUIRE(agent.known.affects_only_endpoints(db_proxies));
  CHECK_FALSE(agent.known.affects_only_endpoints(planning::db_chain));
  agent.bodies[db_proxies] = health_response(R"("Port":6000)");
  auto updated =
      with_updated_endpoints(before.resources, before.sources, db_proxies,
                             {200, agent.bodies[db_proxies]});
  REQUIRE(updated);
  auto planned = plan_web(agent).resources;
  for (std::size_t i = 0; i < kinds; ++i) {
    REQUIRE(updated->at(i).size() == planned.at(i).size());
    for (const auto& [name, expected] : planned.at(i))
      CHECK(updated->at(i).at(name).version == expected.version);
  }
}

TEST_CASE("instances that affect other resources need a complete plan") {
  for (const auto* fields :
       {R"("Address":"db.test")", R"("Kind":"terminating-gateway")",
        R"("TaggedAddresses":{"virtual":{"Address":"10.1.0.1"}})",
        R"("Proxy":{"TransparentProxy":{"DialedDirectly":true}})"}) {
    CAPTURE(fields);
    planning::api agent;
    auto before = plan_web(agent);
    agent.bodies[db_proxies] = health_response(fields);
    for (const auto& response :
         {answer(200, health_response(fields)), answer(403, "")})
      CHECK_FALSE(with_updated_endpoints(before.resources, before.sources,
                                         db_proxies, response));
    plan_web(agent);
    CHECK_FALSE(agent.known.affects_only_endpoints(db_proxies));
  }
}

TEST_CASE("planning waits while many first answers are pending") {
  constexpr int query_count = 100;
  inquiry known;
  for (int i = 0; i < query_count; ++i)
    known.ask(std::to_string(i));
  auto response = std::make_shared<const answer>(200, "");
  CHECK_FALSE(known.learn("0", response));
  CHECK(known.learn("0", response)); // a change may end the pending queries
  for (int i = 2; i < query_count; ++i)
    known.learn(std::to_string(i), response);
  CHECK(known.learn("1", response));
}

} // namespace praetor::http::xds::endpoint_update_test
