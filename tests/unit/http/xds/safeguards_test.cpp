#include "http/xds/safeguards.hpp"

#include "http/xds/tunnels.hpp"
#include "tests/unit/http/xds/planning.hpp"

namespace xds_safeguards_test {

using namespace praetor;
using namespace praetor::http::xds;
using namespace praetor::http::xds::planning;

constexpr const char* mesh_entry = "/v1/config/mesh/mesh";
constexpr const char* inbound = "public_listener:0.0.0.0:21000";
constexpr const char* outbound = "db:127.0.0.1:9191";
constexpr const char* authorizer =
    R"({"EnvoyExtensions":[{"Name":"builtin/ext-authz","Required":true}]})";

std::uint64_t number_in(std::string_view bytes, int number) {
  protobuf::reader fields(bytes);
  while (auto field = fields.next())
    if (field->number == number)
      return field->integer;
  return 0;
}

struct guarded : api {
  std::string fault;

  // Empty if the proxy does not get it.
  std::string bytes_of(kind what, const std::string& name) {
    auto planned =
        settle([](mesh& all) { return configure_proxy(all, "web-proxy"); });
    REQUIRE(planned);
    fault = planned->fault;
    auto& all = planned->resources[static_cast<std::size_t>(what)];
    return all.contains(name) ? *all.at(name).bytes : "";
  }
  // Of the first filter of the public listener.
  std::string filter() {
    return std::string(inside(bytes_of(kind::listener, inbound), {3, 3, 4, 2}));
  }
  // Rules without an action or a policy allow nobody.
  bool denies_everybody() {
    auto config = filter();
    return !config.empty() && inside(config, {1}).empty();
  }
};

TEST_CASE_FIXTURE(guarded, "the mesh entry restricts TLS in both directions") {
  bodies[mesh_entry] = R"({"TLS":{"Incoming":{"TLSMinVersion":"TLSv1_3"},
    "Outgoing":{"ECDHCurves":["P-384"],
      "CipherSuites":["TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"]}}})";
  auto listener = bytes_of(kind::listener, inbound);
  CHECK(number_in(inside(listener, {3, 6, 3, 2, 1, 1}), 1) == 4);
  auto cluster = bytes_of(kind::cluster, "name.db");
  auto parameters = inside(cluster, {24, 3, 2, 1, 1});
  CHECK(number_in(parameters, 2) == 4); // or it could not reach the others
  CHECK(inside(parameters, {3}) == "ECDHE-ECDSA-AES256-GCM-SHA384");
  CHECK(inside(parameters, {4}) == "P-384");
}

TEST_CASE_FIXTURE(guarded, "requests are normalized as the mesh entry says") {
  bodies[own_defaults] = R"({"Protocol":"http"})";
  CHECK(number_in(inside(filter(), {30}), 1) == 1);
  CHECK(number_in(filter(), 33) == 0);
  CHECK(number_in(filter(), 16) == 3);
  bodies[intentions] = R"({"web":[{"SourceName":"a",
    "Permissions":[{"Action":"deny","HTTP":{"PathExact":"/secret"}}]}]})";
  CHECK(number_in(filter(), 33) == 1);
  bodies[mesh_entry] = R"({"HTTP":{"SanitizeXForwardedClientCert":true,
    "Incoming":{"RequestNormalization":{"MergeSlashes":false,
      "InsecureDisablePathNormalization":true,
      "PathWithEscapedSlashesAction":"REJECT_REQUEST",
      "HeadersWithUnderscoresAction":"DROP_HEADER"}}}})";
  auto manager = filter();
  CHECK(number_in(inside(manager, {30}), 1) == 0);
  CHECK(number_in(manager, 33) == 0);
  CHECK(number_in(manager, 16) == 0);
  CHECK(number_in(manager, 45) == 2);
  CHECK(number_in(inside(manager, {35}), 5) == 2);
}

TEST_CASE_FIXTURE(guarded, "a stored extension that traffic must not bypass "
                           "denies all clients") {
  CHECK(!denies_everybody());
  // A list of the service does not hide that of all proxies.
  bodies[own_defaults] = R"({"EnvoyExtensions":[{"Name":"builtin/lua"}]})";
  CHECK(!denies_everybody());
  bodies["/v1/config/proxy-defaults/global"] = authorizer;
  CHECK(denies_everybody());
  CHECK(fault.starts_with("EnvoyExtensions: \"builtin/ext-authz\""));
  CHECK(!bytes_of(kind::listener, outbound).empty());
  auto builtin = settle([](mesh& all) {
    return plan_tunnels(all, all.registration("web-proxy"));
  });
  REQUIRE(builtin);
  CHECK(!builtin->admits("spiffe://td.consul/ns/default/dc/dc1/svc/a"));
}

TEST_CASE_FIXTURE(guarded,
                  "the built-in proxy does not bypass a valid authorizer") {
  bodies[own_defaults] = R"({"EnvoyExtensions":[{"Name":"builtin/ext-authz",
    "Arguments":{"Config":{"GrpcService":{"Target":{"URI":":1"}}}}}]})";
  CHECK(!bytes_of(kind::cluster, "local_ext_authz").empty());
  auto builtin = settle([](mesh& all) {
    return plan_tunnels(all, all.registration("web-proxy"));
  });
  REQUIRE(builtin);
  CHECK(!builtin->admits("spiffe://td.consul/ns/default/dc/dc1/svc/a"));
}

TEST_CASE_FIXTURE(guarded, "stored rules for TLS that Envoy does not know "
                           "close their direction") {
  bodies[mesh_entry] = R"({"TLS":{"Incoming":{"CipherSuites":["RC4"]}}})";
  CHECK(denies_everybody());
  CHECK(fault.starts_with("mesh: TLS.Incoming.CipherSuites:"));
  bodies[mesh_entry] = R"({"TLS":{"Outgoing":{"CipherSuites":["RC4"]}}})";
  CHECK(!denies_everybody());
  CHECK(bytes_of(kind::listener, outbound).empty());
}

TEST_CASE_FIXTURE(guarded, "an entry that cannot be read is not taken to be "
                           "absent") {
  for (auto* question : {mesh_entry, own_defaults}) {
    statuses = {{question, 0}};
    (void)settle([](mesh& all) { return configure_proxy(all, "web-proxy"); });
    CHECK(!round.is_complete);
  }
}

TEST_CASE_FIXTURE(guarded, "a host with a stored SDS certificate is not served "
                           "in plain text") {
  bodies[self] = R"({"Kind":"ingress-gateway","Service":"web","Port":8443})";
  bodies["/v1/catalog/gateway-services/web"] =
      R"([{"Service":{"Name":"db"},"Port":80,"Protocol":"tcp"}])";
  auto& entry = bodies["/v1/config/ingress-gateway/web"];
  entry = R"({"Listeners":[{"Port":80,"Services":[{"Name":"db"}]}]})";
  CHECK(!bytes_of(kind::listener, "tcp:0.0.0.0:80").empty());
  entry = R"({"Listeners":[{"Port":80,"Services":[{"Name":"db",
    "TLS":{"SDS":{"CertResource":"db"}}}]}]})";
  CHECK(bytes_of(kind::listener, "tcp:0.0.0.0:80").empty());
  CHECK(fault.starts_with("TLS.SDS.ClusterName is required"));
}

TEST_CASE_FIXTURE(guarded, "a stored JWT filter closes an API gateway's port") {
  bodies[self] = R"({"Kind":"api-gateway","Service":"web"})";
  auto is_open = [&](const std::string& policy, const std::string& filters) {
    bodies["/v1/config/api-gateway/web"] = R"({"Listeners":[{"Name":"a",
      "Port":80,"Protocol":"http","Default":)" +
                                           policy + "}]}";
    bodies["/v1/config/http-route"] = R"([{"Status":{"Conditions":[
      {"Type":"Bound","Status":"True","Resource":{"Name":"web"}}]},
      "Rules":[{"Services":[{"Name":"db"}],"Filters":)" +
                                      filters + "}]}]";
    return !bytes_of(kind::listener, "http:0.0.0.0:80").empty();
  };
  const std::string jwt = R"({"JWT":{"Providers":[{"Name":"login"}]}})";
  CHECK(is_open("{}", "{}"));
  CHECK(!is_open(jwt, "{}"));
  CHECK(!is_open("{}", jwt));
}

TEST_CASE_FIXTURE(guarded, "an intention for another namespace allows no "
                           "client") {
  agent.allows_by_default = false;
  bodies[intentions] =
      R"({"web":[{"SourceNS":"other","SourceName":"a","Action":"allow"}]})";
  CHECK(denies_everybody());
}

TEST_CASE_FIXTURE(guarded, "the socket of an upstream has its mode, or is not "
                           "served") {
  auto listener_with = [this](const std::string& mode) {
    bodies[self] = R"({"Kind":"connect-proxy","Proxy":{
      "DestinationServiceName":"web","Upstreams":[{"DestinationName":"db",
      "LocalBindSocketPath":"/db","LocalBindSocketMode":")" +
                   mode + "\"}]}}";
    return bytes_of(kind::listener, "db:/db:0");
  };
  CHECK(number_in(inside(listener_with("0600"), {2, 2}), 2) == 0600);
  CHECK(listener_with("rw").empty());
}

} // namespace xds_safeguards_test
