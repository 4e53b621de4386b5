#include "http/records/mesh/decode_mesh.hpp"
#include "http/records/mesh/encode_mesh.hpp"
#include "http/records/mesh/mesh_checks.hpp"
#include "protocol/model/mesh/entries/entry_codec.hpp"
#include "protocol/model/mesh/mesh_change.hpp"

#include <doctest/doctest.h>

namespace kept_entries_test {

using namespace praetor;
using namespace praetor::http;

std::string shown(const std::string& body) {
  auto entry = read_config_entry(body);
  if (!entry)
    return entry.failure().text;
  std::string out;
  json_writer json(out);
  write(json, *entry);
  // What was shown may be sent back.
  auto again = read_config_entry(out);
  REQUIRE(again);
  CHECK(*again == *entry);
  auto stored = model::decode_entry(model::encode_entry(*entry));
  CHECK((stored && *stored == *entry));
  return out;
}

std::string fault(const std::string& body) {
  auto entry = read_config_entry(body);
  REQUIRE(entry);
  auto ok = validate_entry(*entry);
  return ok ? "" : ok.failure().text;
}

TEST_CASE("an API gateway is shown with all its fields, spelled alike") {
  CHECK(shown(R"({"kind":"api-gateway","name":"edge","listeners":[{
      "name":"one","port":8443,"protocol":"HTTP","tls":{"certificates":[{
      "name":"cert"}]}}]})") ==
        R"({"Kind":"api-gateway","Name":"edge","Listeners":[{"Name":"one",)"
        R"("Hostname":"","Port":8443,"Protocol":"http","TLS":{"Certificates":)"
        R"([{"Kind":"inline-certificate","Name":"cert","SectionName":""}],)"
        R"("MaxVersion":"","MinVersion":"","CipherSuites":null}}],)"
        R"("Status":{"Conditions":null},"CreateIndex":0,"ModifyIndex":0})");
}

TEST_CASE("the settings of the mesh have no name to show") {
  CHECK(shown(R"({"Kind":"mesh","TLS":{"Incoming":{"TLSMinVersion":"TLSv1_2"}},
      "Peering":{"PeerThroughMeshGateways":true},"Meta":{"a":"b"}})") ==
        R"({"Kind":"mesh","TransparentProxy":{"MeshDestinationsOnly":false},)"
        R"("TLS":{"Incoming":{"TLSMinVersion":"TLSv1_2"}},"Peering":)"
        R"({"PeerThroughMeshGateways":true},"Meta":{"a":"b"},"CreateIndex":0,)"
        R"("ModifyIndex":0})");
  CHECK(
      shown(R"({"Kind":"mesh","Zap":1})").find("invalid config key \"Zap\"") !=
      std::string::npos);
}

TEST_CASE("routes tell their defaults, and durations are numbers") {
  auto route = shown(R"({"Kind":"http-route","Name":"r","Parents":[{
      "Name":"edge"}],"Rules":[{"Matches":[{"Method":"get"}],"Filters":{
      "TimeoutFilter":{"RequestTimeout":"2s"}},
      "Services":[{"Name":"web"}]}]})");
  for (auto* part :
       {R"("Parents":[{"Kind":"api-gateway","Name":"edge","SectionName":""}])",
        R"("Method":"GET","Path":{"Match":"prefix","Value":"/"})",
        R"("TimeoutFilter":{"RequestTimeout":2000000000,"IdleTimeout":0})",
        R"("Services":[{"Name":"web","Weight":1,)", R"("Hostnames":null)"})
    CHECK(route.find(part) != std::string::npos);
  CHECK(shown(R"({"Kind":"tcp-route","Name":"t","Services":[{"Name":"db"}]})")
            .find(R"("Parents":null,"Services":[{"Name":"db"}])") !=
        std::string::npos);
}

TEST_CASE("older kinds keep the fields that later releases gave them") {
  CHECK(shown(R"({"Kind":"service-defaults","Name":"w","Protocol":"http",
      "upstream_config":{"defaults":{"connect_timeout_ms":5,"limits":{
      "max_connections":7}}},"MaxInboundConnections":9})") ==
        R"({"Kind":"service-defaults","Name":"w","Protocol":"http",)"
        R"("TransparentProxy":{},)"
        R"("MeshGateway":{},"Expose":{},"UpstreamConfig":{"Defaults":)"
        R"({"ConnectTimeoutMs":5,"Limits":{"MaxConnections":7,)"
        R"("MaxPendingRequests":null,"MaxConcurrentRequests":null},)"
        R"("MeshGateway":{}}},"MaxInboundConnections":9,)"
        R"("CreateIndex":0,"ModifyIndex":0})");
  for (auto* entry :
       {R"({"Kind":"proxy-defaults","Name":"global","Mode":"direct",
           "AccessLogs":{"Enabled":true}})",
        R"({"Kind":"service-resolver","Name":"w","RequestTimeout":"3s",
           "LoadBalancer":{"Policy":"maglev","HashPolicies":[{
           "Field":"header","FieldValue":"x"}]}})",
        R"({"Kind":"ingress-gateway","Name":"g","Defaults":{
           "MaxConnections":5}})"}) {
    auto read = read_config_entry(entry);
    REQUIRE(read);
    CHECK(without_named_fields(read->body) != read->body);
  }
}

TEST_CASE("later fields within older ones stand in their places") {
  CHECK(shown(R"({"Kind":"service-router","Name":"w","Routes":[{"Match":{
      "HTTP":{"PathPrefix":"/a"}}},{"match":{"http":{"path_prefix":"/b",
      "case_insensitive":true}},"destination":{"service":"b","idle_timeout":
      "5s","retry_on":["reset"],"request_headers":{"add":{"x":"1"}}}}]})") ==
        R"({"Kind":"service-router","Name":"w","Routes":[{"Match":{"HTTP":)"
        R"({"PathPrefix":"/a"}}},{"Match":{"HTTP":{"PathPrefix":"/b",)"
        R"("CaseInsensitive":true}},"Destination":{"IdleTimeout":"5s",)"
        R"("Service":"b","RetryOn":["reset"],"RequestHeaders":)"
        R"({"Add":{"x":"1"}}}}],"CreateIndex":0,"ModifyIndex":0})");
  CHECK(shown(R"({"Kind":"service-splitter","Name":"w","Splits":[{"Weight":
      33.33},{"Weight":66.67,"ResponseHeaders":{"Remove":["x"]}}]})")
            .find(R"([{"Weight":33.33},{"Weight":66.67,"ResponseHeaders":)"
                  R"({"Remove":["x"]}}])") != std::string::npos);
  CHECK(shown(R"({"Kind":"ingress-gateway","Name":"g","TLS":{"Enabled":true,
      "TLSMinVersion":"TLSv1_2"},"Listeners":[{"Port":1,"Protocol":"http",
      "Services":[{"Name":"a","MaxConnections":7}],"TLS":{"Enabled":true}}]})")
            .find(R"("TLS":{"Enabled":true,"TLSMinVersion":"TLSv1_2"},)"
                  R"("Listeners":[{"Port":1,"Protocol":"http",)"
                  R"("TLS":{"Enabled":true},"Services":[{)"
                  R"("Name":"a","Hosts":null,"MaxConnections":7}]}])") !=
        std::string::npos);
  CHECK(shown(R"({"Kind":"terminating-gateway","Name":"g","Services":[{
      "Name":"a","DisableAutoHostRewrite":true}]})")
            .find(R"([{"Name":"a","DisableAutoHostRewrite":true}])") !=
        std::string::npos);
}

TEST_CASE("a gateway's defaults tell all limits") {
  CHECK(shown(R"({"Kind":"ingress-gateway","Name":"g","Defaults":{
      "MaxPendingRequests":5}})")
            .find(R"("Defaults":{"MaxConnections":0,"MaxPendingRequests":5,)"
                  R"("MaxConcurrentRequests":0})") != std::string::npos);
}

TEST_CASE("gateways and their routes may get certificates from elsewhere") {
  CHECK(shown(R"({"Kind":"api-gateway","Name":"g","TLS":{"Enabled":true,
      "SDS":{"ClusterName":"c"}},"Listeners":[{"Name":"l","Port":1,
      "Protocol":"http","TLS":{"SDS":{"CertResource":"r"}}}]})")
            .find(R"("TLS":{"Enabled":true,"SDS":{"ClusterName":"c"}})") !=
        std::string::npos);
  CHECK(shown(R"({"Kind":"tcp-route","Name":"r","Services":[{"Name":"a",
      "TLS":{"SDS":{"CertResource":"r"}}}]})")
            .find(R"({"Name":"a","TLS":{"SDS":{"CertResource":"r"}}})") !=
        std::string::npos);
}

TEST_CASE("names that are unknown anywhere in an entry are told once") {
  auto told = shown(R"({"Kind":"service-router","Name":"w","Foo":1,"routes":[{
      "match":{"http":{"zap":1}},
      "Destination":{"RequestHeaders":{"Bar":1}}}]})");
  const std::string key = "\t* invalid config key ";
  CHECK(told == "3 errors occurred:\n" + key +
                    "\"Routes[0].Match.HTTP.zap\"\n" + key +
                    "\"Routes[0].Destination.RequestHeaders.Bar\"\n" + key +
                    "\"Foo\"\n\n");
  CHECK(shown(R"({"Kind":"service-resolver","Name":"w",
      "Redirect":{"SamenessGroup":"g"}})")
            .find("sameness groups are a consul enterprise feature") !=
        std::string::npos);
}

TEST_CASE("a provider of tokens skews clocks by half a minute") {
  CHECK(shown(R"({"Kind":"jwt-provider","Name":"p","Issuer":"i",
      "JSONWebKeySet":{"Local":{"JWKS":"e30="}}})") ==
        R"({"Kind":"jwt-provider","Name":"p","JSONWebKeySet":{"Local":)"
        R"({"JWKS":"e30="}},"Issuer":"i","ClockSkewSeconds":30,)"
        R"("CreateIndex":0,"ModifyIndex":0})");
}

TEST_CASE("what is wrong with an entry for gateways is told as by Consul") {
  auto gateway = [](const std::string& listeners) {
    return fault(R"({"Kind":"api-gateway","Name":"x","Listeners":[)" +
                 listeners + "]}");
  };
  CHECK(gateway("") == "api gateway must have at least one listener");
  CHECK(gateway(R"({"Name":"a","Port":1,"Protocol":"tcp"})") == "");
  CHECK(gateway(R"({"Name":"a","Port":1,"Protocol":"udp"})") ==
        "unsupported listener protocol \"udp\", must be one of 'tcp', or "
        "'http'");
  CHECK(gateway(R"({"Name":"a","Port":0,"Protocol":"tcp"})") ==
        "listener port 0 not in the range 1-65535");
  CHECK(gateway(R"({"Name":"A b","Port":1,"Protocol":"tcp"})")
            .starts_with("listener name \"A b\" is invalid"));
  CHECK(gateway(R"({"Name":"a","Port":1,"Protocol":"tcp"},
      {"Name":"b","Port":1,"Protocol":"http"})") ==
        "listeners \"a\" and \"b\" cannot be merged");
  CHECK(fault(R"({"Kind":"tcp-route","Name":"x","Services":[{"Name":"a"},
      {"Name":"b"}]})") == "tcp-route currently only supports one service");
  CHECK(fault(R"({"Kind":"http-route","Name":"x","Hostnames":["*.a"]})") ==
        "host \"*.a\" must not be a wildcard");
  CHECK(fault(R"({"Kind":"http-route","Name":"x","Rules":[{"Matches":[{
      "Path":{"Match":"exact","Value":"a"}}]}]})") ==
        "Rule[0], Match[0], Path, exact type match doesn't start with '/': "
        "\"a\"");
  CHECK(fault(R"({"Kind":"jwt-provider","Name":"x"})") ==
        "JSONWebKeySet is required");
  CHECK(fault(R"({"Kind":"inline-certificate","Name":"x"})") ==
        "failed to parse private key PEM");
  CHECK(fault(R"({"Kind":"mesh","TLS":{"Outgoing":{"TLSMinVersion":"TLSv1_3",
      "TLSMaxVersion":"TLSv1_2"}}})") ==
        "error in outgoing TLS configuration: configuring max version TLSv1_2 "
        "less than the configured min version TLSv1_3 is invalid");
}

TEST_CASE("the JSON section has the form that earlier releases use") {
  auto entry = read_config_entry(R"({"Kind":"service-router","Name":"w",
      "Routes":[{},{"Destination":{"Service":"b","IdleTimeout":"5s"}}]})");
  REQUIRE(entry);
  auto bytes = model::encode_entry(*entry);
  const std::string section =
      R"({"Routes":[{},{"Destination":{"IdleTimeout":"5s"}}]})";
  auto start = bytes.find(section);
  REQUIRE(start != bytes.npos);
  // They apply an entry whatever its JSON is.
  auto damaged = model::decode_entry(
      bytes.replace(start, section.size(), section.size(), '['));
  REQUIRE(damaged);
  CHECK(damaged->body == without_named_fields(entry->body));
}

TEST_CASE("a replay rejects the entries that earlier releases rejected") {
  auto entry = read_config_entry(R"({"Kind":"service-splitter","Name":"w",
      "Splits":[{"Weight":50},{"Weight":50,"RequestHeaders":{}}]})");
  REQUIRE(entry);
  model::mesh_change change = model::config_put{*entry};
  auto bytes = model::encode_change(change);
  CHECK(model::decode_change(bytes));
  bytes[0] = 0;
  CHECK_FALSE(model::decode_change(bytes));
}

} // namespace kept_entries_test
