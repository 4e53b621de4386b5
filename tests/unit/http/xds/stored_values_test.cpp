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
      {"NextNode":"end","Definition":{"Destination":{"RequestHeaders":{
        "Set":{"Host":"bad","a":"bad%","b":"good"}}}}}]}}}})";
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

std::string repeated(int count, const std::string& item) {
  auto text = item;
  for (int i = 1; i < count; ++i)
    text += "," + item;
  return text;
}

TEST_CASE_FIXTURE(stored, "a router reads no secret of the caller") {
  bodies[db_chain] = R"({"Chain":{"ServiceName":"db","Protocol":"http",
    "StartNode":"r","Targets":{"t":{"Service":"db","Name":"name.db"}},"Nodes":{
    "end":{"Resolver":{"Target":"t"}},"r":{"Routes":[{"NextNode":"end",
    "Definition":{"Destination":{"RequestHeaders":{"Set":{
    "a":"%ENVIRONMENT(secret)%","b":"%HOSTNAME%",
    "c":"%FILTER_STATE(secret)%"}}}}}]}}}})";
  CHECK(mentions(kind::route, "db", "%HOSTNAME%"));
  CHECK(!mentions(kind::route, "db", "secret"));
}

TEST_CASE_FIXTURE(stored, "oversized routes do not hold intentions back") {
  bodies[db_chain] = R"({"Chain":{"ServiceName":"db","Protocol":"http",
    "StartNode":"r","Targets":{"t":{"Service":"db","Name":")" +
                     std::string(10'000, 'n') + R"("}},"Nodes":{
    "end":{"Resolver":{"Target":"t"}},"s":{"Splits":[)" +
                     repeated(100, R"({"Weight":1,"NextNode":"end"})") +
                     R"(]},"r":{"Routes":[)" +
                     repeated(100, R"({"NextNode":"s"})") + "]}}}}";
  bodies[intentions] = R"({"web":[{"SourceName":"shop","Action":"deny"}]})";
  CHECK(resource(kind::route, "db").size() < 100);
  CHECK(fault.ends_with("(proxy_service_bytes)"));
  CHECK(mentions(kind::listener, "public_listener:0.0.0.0:21000", "shop"));
}

TEST_CASE_FIXTURE(stored, "oversized intentions deny all clients") {
  bodies[own_defaults] = R"({"Protocol":"http"})";
  bodies[intentions] = R"({"web":[{"SourceName":"*","Action":"deny"}]})";
  auto denying = resource(kind::route, "public_listener");
  auto match =
      R"(","HTTP":{"Header":[{"Name":")" + std::string(400, 'a') + "\"}]}}";
  bodies[intentions] = R"({"web":[{"SourceName":"shop","Permissions":[)" +
                       repeated(512, R"({"Action":"allow)" + match +
                                         R"(,{"Action":"deny)" + match) +
                       "]}]}";
  CHECK((resource(kind::route, "public_listener") == denying));
  CHECK(fault.find("(rbac_bytes)") != fault.npos);
}

TEST_CASE_FIXTURE(stored, "a log format is not copied without bound") {
  bodies[self] = sidecar(R"("AccessLogs":{"Enabled":true,"TextFormat":")" +
                         std::string(400'000, 'a') + "\"},");
  bodies[self].insert(
      bodies[self].rfind("{\"Dest"),
      repeated(200, R"({"DestinationName":"db","LocalBindPort":1})") + ",");
  CHECK(mentions(kind::listener, "public_listener:0.0.0.0:21000", "aaa"));
  CHECK(fault.ends_with("(proxy_bytes)"));
}

} // namespace xds_stored_values_test
