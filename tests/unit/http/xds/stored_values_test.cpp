// Values that can no longer be written, but that earlier releases stored.

#include "http/xds/envoy/cluster.hpp"
#include "http/xds/format_string.hpp"
#include "tests/unit/http/xds/planning.hpp"

namespace xds_stored_values_test {

using namespace praetor;
using namespace praetor::http::xds;
using namespace praetor::http::xds::planning;

struct stored : api {
  std::string fault;

  std::string resource(kind type, const std::string& name) {
    auto planned =
        settle([](mesh& all) { return configure_proxy(all, "web-proxy"); });
    REQUIRE(planned);
    fault = planned->fault;
    return *planned->resources[static_cast<std::size_t>(type)].at(name).bytes;
  }
  bool mentions(kind type, const std::string& name, const char* text) {
    return resource(type, name).find(text) != std::string::npos;
  }
};

TEST_CASE_FIXTURE(stored, "a redirect to a peer reaches no local instance") {
  CHECK(mentions(kind::endpoints, "name.db", "10.0.0.1"));
  bodies["/v1/config/service-resolver/db"] =
      R"({"Redirect":{"Service":"db","Peer":"east"}})";
  CHECK(!mentions(kind::endpoints, "name.db", "10.0.0.1"));
}

TEST_CASE_FIXTURE(stored, "an override for a peer does not apply, and a "
                          "percentage is limited") {
  bodies[own_defaults] = R"({"UpstreamConfig":{"Overrides":[{"Name":"db",
    "Peer":"east","PassiveHealthCheck":{"MaxEjectionPercent":5}}],
    "Defaults":{"PassiveHealthCheck":{"MaxEjectionPercent":101}}}})";
  auto cluster = resource(kind::cluster, "name.db");
  CHECK(inside(cluster, {envoy::cluster::outlier_detection,
                         envoy::outlier_detection::max_ejection_percent}) ==
        protobuf::message().varint(1, 100).bytes());
}

TEST_CASE_FIXTURE(stored, "invalid routes and header changes are left out") {
  bodies[db_chain] = R"({"Chain":{"ServiceName":"db","Protocol":"http",
    "StartNode":"r","Targets":{"t":{"Service":"db","Name":"name.db"}},
    "Nodes":{"end":{"Resolver":{"Target":"t"}},"r":{"Routes":[
      {"NextNode":"end","Definition":{"Match":{"HTTP":{"PathRegex":"bad["}}}},
      {"NextNode":"end"}]}}}})";
  bodies["/v1/config/service-router/db"] = R"({"Routes":[{},{"Destination":{
    "RequestHeaders":{"Set":{"Host":"bad","a":"bad%","b":"good"}}}}]})";
  CHECK(mentions(kind::route, "db", "good"));
  CHECK(!mentions(kind::route, "db", "bad"));
  CHECK(fault.starts_with("service-router db: Routes[0]"));
}

TEST_CASE_FIXTURE(stored, "an access log with an invalid format is left out") {
  bodies[self] = sidecar(R"("AccessLogs":{"Enabled":true,"TextFormat":"%"},)");
  CHECK(!mentions(kind::listener, "db:127.0.0.1:9191", "AccessLog"));
  CHECK(fault.starts_with("AccessLogs.TextFormat"));
}

TEST_CASE("a format has only Envoy's commands and escaped percent signs") {
  for (auto* format : {"", "5%%", "%START_TIME(%s)%%PROTOCOL%", "%REQ(a):9%"})
    CHECK(format_string_fault(format) == "");
  for (auto* format : {"%", "%%%", "%REQ(%", "%REQ()%", "%PATH:%", "%TIME%"})
    CHECK(format_string_fault(format) != "");
}

} // namespace xds_stored_values_test
