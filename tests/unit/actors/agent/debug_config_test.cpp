#include "actors/agent/diagnostics/debug_config.hpp"

#include "http/json/read.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace debug_config_test {

boost::json::object shown(const agent_info& facts) {
  std::string text;
  http::json_writer json(text);
  describe_config(facts).write_to(json);
  auto value = http::parse_json(text);
  REQUIRE(value);
  return value->as_object();
}

TEST_CASE("settings are shown as they are in force") {
  agent_info facts;
  auto& config = facts.config;
  config.addresses.advertise = "10.0.0.1";
  config.addresses.grpc = {{"127.0.0.1", false}};
  config.ports.grpc = 8502;
  config.ports.serf_wan = -1;
  config.dns.service_ttl["web"] = 5s;
  auto all = shown(facts);
  CHECK(all.size() > 190);
  CHECK(all["GRPCPort"] == 8502);
  CHECK(all["GRPCAddrs"] == boost::json::array{"tcp://127.0.0.1:8502"});
  CHECK(all["SerfAdvertiseAddrLAN"] == "tcp://10.0.0.1:8301");
  CHECK(all["SerfAdvertiseAddrWAN"] == "");
  CHECK(all["DNSServiceTTL"].at("web") == "5s");
  CHECK(all["Telemetry"].at("PrometheusOpts").at("Expiration") == "0s");
  CHECK(all["ACLResolverSettings"].at("ACLDefaultPolicy") == "allow");
  CHECK(all["ACLDefaultPolicy"] == "allow");
  CHECK(all["UIConfig"].at("ContentPath") == "/ui/");
}

TEST_CASE("no setting shows a secret") {
  agent_info facts;
  auto& config = facts.config;
  constexpr const char* secret = "known-to-nobody";
  config.acl.master_token = config.acl.agent_token = secret;
  config.acl.default_token = config.acl.replication_token = secret;
  config.acl.agent_master_token = config.encryption.key = secret;
  config.connect.ca_config_json =
      R"({"Token":"known-to-nobody","PrivateKey":"known-to-nobody"})";
  config.watches = {R"({"type":"key","token":"known-to-nobody"})"};
  model::service_definition service;
  service.service.name = "web";
  service.token = secret;
  model::check_definition check;
  check.token = secret;
  check.header["Authorization"] = {secret};
  service.checks = {check};
  config.services = {service};
  config.checks = {check};
  auto text = boost::json::serialize(shown(facts));
  CHECK(text.find(secret) == std::string::npos);
  CHECK(text.find("hidden") != std::string::npos);
}

} // namespace debug_config_test
} // namespace praetor::actors
