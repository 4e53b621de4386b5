#include "http/records/mesh/mesh_checks.hpp"

#include "http/records/mesh/decode_mesh.hpp"

#include <doctest/doctest.h>

namespace mesh_checks_test {

using namespace praetor;
using namespace praetor::http;

std::string fault_in(const std::string& kind, const std::string& fields) {
  auto entry = read_config_entry(R"({"Name":"a","Kind":")" + kind + "\"," +
                                 fields + "}");
  REQUIRE(entry);
  auto ok = validate_entry(*entry);
  return ok ? entry_warning(*entry) : ok.failure().text;
}

std::string fault_in_intentions(const std::string& fields) {
  auto entry = read_service_intentions(
      R"({"Kind":"service-intentions","Name":"db",)" + fields + "}");
  REQUIRE(entry);
  auto& intentions = *entry;
  return intentions ? intentions->fault : "not an entry";
}

std::string denying(const std::string& http) {
  return R"("Sources":[{"Name":"a","Permissions":[{"Action":"deny","HTTP":)" +
         http + "}]}]";
}

std::string listener_with(const std::string& own, const std::string& service) {
  return R"("Listeners":[{)" + own + R"("Port":1,"Protocol":"http",)" +
         R"("Services":[{)" + service + R"("Name":"web"}]}])";
}

TEST_CASE("a setting that cannot be enforced is reported by its name") {
  const std::string sds = R"("TLS":{"SDS":{"CertResource":"r"}},)";
  struct row {
    std::string kind, fields, named;
  };
  for (auto& [kind, fields, named] : std::vector<row>{
           {"service-defaults",
            R"("EnvoyExtensions":[{"Name":"builtin/lua","Required":true}])",
            "EnvoyExtensions[0]"},
           {"proxy-defaults",
            R"("EnvoyExtensions":[{"Name":"builtin/ext-authz"}])",
            "EnvoyExtensions[0]"},
           {"proxy-defaults",
            R"("Config":{"envoy_extensions":[{"Required":1}]})",
            "EnvoyExtensions[0].Required"},
           {"proxy-defaults", R"("MutualTLSMode":"lenient")", "MutualTLSMode:"},
           {"service-defaults",
            R"("RateLimits":{"InstanceLevel":{"RequestsMaxBurst":5}})",
            "RateLimits.InstanceLevel.RequestsPerSecond:"},
           {"service-defaults", R"("MaxRequestHeadersKB":9000)",
            "MaxRequestHeadersKB:"},
           {"service-defaults", R"("UpstreamConfig":{"Defaults":{
              "PassiveHealthCheck":{"MaxEjectionPercent":101}}})",
            "UpstreamConfig.Defaults.PassiveHealthCheck.MaxEjectionPercent:"},
           {"proxy-defaults", R"("AccessLogs":{"Type":"file"})",
            "AccessLogs.Path:"},
           {"proxy-defaults", R"("Config":{"envoy_public_listener_json":"{"})",
            "envoy_public_listener_json:"},
           {"mesh", R"("TLS":{"Incoming":{"CipherSuites":["RC4"]}})",
            "TLS.Incoming.CipherSuites:"},
           {"mesh", R"("TLS":{"Outgoing":{"TLSMinVersion":"TLSv1_3",
              "CipherSuites":["TLS_RSA_WITH_AES_128_CBC_SHA"]}})",
            "TLS.Outgoing.CipherSuites:"},
           {"mesh", R"("TLS":{"Outgoing":{"ECDHCurves":["P-1"]}})",
            "TLS.Outgoing.ECDHCurves:"},
           {"mesh", R"("HTTP":{"Incoming":{"RequestNormalization":{
              "HeadersWithUnderscoresAction":"NO"}}})",
            "HTTP.Incoming.RequestNormalization.HeadersWithUnderscoresAction:"},
           {"ingress-gateway", sds + listener_with("", ""),
            "Listeners[0].TLS.SDS.ClusterName"},
           {"ingress-gateway", listener_with(sds, ""),
            "Listeners[0].TLS.SDS.ClusterName"},
           {"ingress-gateway", listener_with("", sds),
            "Listeners[0].TLS.SDS.ClusterName"},
           {"ingress-gateway", R"("TLS":{"TLSMinVersion":"1.3"})",
            "TLS.TLSMinVersion:"},
           {"ingress-gateway",
            listener_with(R"("TLS":{"TLSMinVersion":"TLSv1_3"},)", ""),
            "Listeners[0].TLS.Enabled:"},
           {"terminating-gateway", R"("Services":[{"Name":"a","SNI":"a"}])",
            "Services[0].SNI:"},
           {"service-router",
            R"("Routes":[{"Match":{"HTTP":{"PathRegex":"("}}}])",
            "Routes[0].Match.HTTP.PathRegex:"}})
    CHECK(fault_in(kind, fields).substr(0, named.size()) == named);
}

TEST_CASE("settings that take effect or ask for nothing are accepted") {
  CHECK(fault_in("service-defaults", R"("MutualTLSMode":"strict",
    "RateLimits":{"InstanceLevel":{"RequestsPerSecond":0,"Routes":null}},
    "EnvoyExtensions":[])") == "");
  CHECK(fault_in("mesh", R"("TLS":{"Incoming":{"TLSMinVersion":"TLSv1_2",
    "CipherSuites":["TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
                    "TLS_RSA_WITH_AES_256_CBC_SHA"]}})") == "");
  CHECK(fault_in_intentions(R"("JWT":{},)" +
                            denying(R"({"PathRegex":"/[a-f-]{36}"})")) == "");
}

TEST_CASE(
    "intentions have valid patterns of limited size, and name providers") {
  const std::string place = "Sources[0].Permissions[0].";
  CHECK(fault_in_intentions(denying(R"({"Header":[{"Name":"a","Regex":"["}]})"))
            .starts_with(place + "HTTP.Header[0].Regex: invalid"));
  CHECK(fault_in_intentions(
            denying(R"({"PathRegex":")" +
                    std::string(entry_pattern_bytes_max + 1, 'a') + "\"}"))
            .ends_with("at most 32768 bytes"));
  std::string headers = R"({"Name":"a","Present":true})";
  for (int count = 900; count < 1000; ++count)
    headers += R"(,{"Name":"a","Regex":".{)" + std::to_string(count) + "}\"}";
  CHECK(fault_in_intentions(denying(R"({"Header":[)" + headers + "]}"))
            .ends_with("at most 100000 RE2 instructions"));
  const std::string jwt = R"("JWT":{"Providers":[{"Name":""}]})";
  CHECK(fault_in_intentions(jwt + R"(,"Sources":[{"Name":"a"}])")
            .starts_with("JWT.Providers[0].Name:"));
  CHECK(fault_in_intentions(denying(R"({"PathExact":"/"},)" + jwt))
            .starts_with(place + "JWT.Providers[0].Name:"));
  CHECK(!read_intention("{" + jwt + "}"));
  auto replicated = read_stored_intention("{" + jwt + "}");
  REQUIRE(replicated);
  CHECK(!replicated->token_json.empty());
}

} // namespace mesh_checks_test
