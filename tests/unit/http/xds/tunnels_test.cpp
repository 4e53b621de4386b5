#include "http/xds/tunnels.hpp"

#include "tests/unit/http/xds/planning.hpp"

namespace xds_tunnels_test {

using namespace praetor::http::xds;
using namespace praetor::http::xds::planning;

struct builtin : api {
  tunnel_plan plan() {
    auto made = settle([](mesh& all) {
      return plan_tunnels(all, all.registration("web-proxy"));
    });
    REQUIRE(made);
    return *made;
  }
};

std::string uri_of(const std::string& service) {
  return "spiffe://td.consul/ns/default/dc/dc1/svc/" + service;
}

TEST_CASE_FIXTURE(builtin, "the built-in proxy listens for clients and for "
                           "each upstream") {
  auto made = plan();
  REQUIRE(made.listeners.size() == 2);
  CHECK(made.listeners[0].port == 21000);
  CHECK(made.listeners[0].targets.at(0).port == 8080);
  CHECK(made.listeners[1].address == "127.0.0.1");
  CHECK(made.listeners[1].targets.at(0).uri == uri_of("db"));
}

TEST_CASE_FIXTURE(builtin, "connections go to proven instances by their "
                           "weights") {
  bodies[db_proxies] = R"([
    {"Service":{"Address":"a","Weights":{"Passing":3}}},
    {"Service":{"Address":"b","Weights":{"Passing":1}}},
    {"Service":{"Address":"c"},"Checks":[{"Status":"critical"}]},
    {"Service":{"Address":"d"},
     "Checks":[{"Status":"critical","Type":"tcp"}]}])";
  auto targets = plan().listeners.at(1).targets;
  REQUIRE(targets.size() == 2);
  CHECK(targets[0].weight == 0.75);
  CHECK(targets[1].weight == 0.25);
}

TEST_CASE_FIXTURE(builtin, "only services of this mesh are admitted, as "
                           "intentions say") {
  bodies[intentions] = R"({"web":[{"SourceName":"bad","Action":"deny"},
    {"SourceName":"some","Permissions":[{"Action":"allow"}]}]})";
  auto made = plan();
  CHECK(made.admits(uri_of("good")));
  CHECK(!made.admits(uri_of("bad")));
  CHECK(!made.admits(uri_of("some")));
  CHECK(!made.admits("spiffe://other.consul/ns/default/dc/dc1/svc/good"));
  CHECK(!made.admits("spiffe://td.consul/agent/client/dc/dc1/id/good"));
  agent.allows_by_default = false;
  CHECK(!plan().admits(uri_of("good")));
}

} // namespace xds_tunnels_test
