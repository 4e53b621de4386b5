// One case for each rule on values. The texts are what users search for.

#include "actors/config/advertised_ports.hpp"
#include "actors/config/draft.hpp"
#include "actors/config/files.hpp"
#include "protocol/model/command.hpp"

#include <doctest/doctest.h>

namespace check_test {

using namespace praetor;
using namespace praetor::actors;

/// Finishes a configuration of these keys beside the necessary ones.
status finish(const std::string& keys, config_draft& draft) {
  auto parsed =
      parse_json_object(R"({"data_dir":"/nowhere","bind_addr":"127.0.0.1",)"
                        R"("node_name":"n")" +
                        (keys.empty() ? "" : "," + keys) + "}");
  REQUIRE(parsed.has_value());
  if (auto done = read_settings(*parsed, draft); !done)
    return done;
  return finish_config(draft);
}

/// The error, or "".
std::string error_of(const std::string& keys) {
  config_draft draft;
  auto done = finish(keys, draft);
  return done ? "" : done.failure().text;
}

agent_config config_of(const std::string& keys) {
  config_draft draft;
  auto done = finish(keys, draft);
  CHECK_MESSAGE(done.has_value(), (done ? "" : done.failure().text));
  return draft.config;
}

std::string one(const std::string& text) {
  return "1 error occurred:\n\t* " + text + "\n\n";
}

TEST_CASE("the necessary keys are enough") {
  CHECK(error_of("") == "");
}

TEST_CASE("WAN ports default to the LAN's, and these to the bound ports") {
  auto config = config_of(R"("server":true,"ports":{"serf_lan":1},
      "advertise_addr_wan":"2001:db8::1","advertise_ports_wan":{"server":4},
      "advertise_ports":{"server":2,"serf_wan":3})");
  CHECK(lan_ports(config) == advertised_ports{2, 1, 3, 8503});
  CHECK(wan_ports(config) == advertised_ports{4, 1, 3, 8503});
  CHECK(advertised_server_address(config) == "127.0.0.1:2");
  CHECK(advertised_peering_address(config) == "[2001:db8::1]:8503");
}

TEST_CASE("an advertised port that cannot work is rejected by name") {
  CHECK(error_of(R"("advertise_ports":{"serf_lan":65536})") ==
        "advertise_ports.serf_lan: invalid port: 65536");
  CHECK(error_of(R"("advertise_ports":{"server":1})") ==
        "advertise_ports.server requires 'server = true'");
  CHECK(error_of(R"("server":true,"ports":{"grpc_tls":-1},)"
                 R"("advertise_ports_wan":{"grpc_tls":1})") ==
        "advertise_ports_wan.grpc_tls cannot be set, because ports.grpc_tls is "
        "disabled");
  CHECK(error_of(R"("server":true,"advertise_ports":{"server":8301})") ==
        "advertise_ports.server: 127.0.0.1:8301 is also advertised for "
        "ports.serf_lan");
}

TEST_CASE("numbers out of range are refused by name") {
  struct rule {
    const char* keys;
    const char* text;
  };
  const rule rules[] = {
      {R"("performance":{"raft_multiplier":0})",
       "performance.raft_multiplier cannot be 0. Must be between 1 and 10"},
      {R"("performance":{"raft_multiplier":11})",
       "performance.raft_multiplier cannot be 11. Must be between 1 and 10"},
      {R"("performance":{"event_loops":5})",
       "performance.event_loops cannot be 5. Must be between 0 and 4"},
      {R"("dns_config":{"udp_answer_limit":-1})",
       "dns_config.udp_answer_limit cannot be -1. Must be greater than or "
       "equal to zero"},
      {R"("dns_config":{"a_record_limit":-1})",
       "dns_config.a_record_limit cannot be -1. Must be greater than or equal "
       "to zero"},
      {R"("autopilot":{"max_trailing_logs":-1})",
       "autopilot.max_trailing_logs cannot be -1. Must be greater than or "
       "equal to zero"},
      {R"("bootstrap_expect":-1)",
       "bootstrap_expect cannot be -1. Must be greater than or equal to zero"},
      {R"("check_output_max_size":0)",
       "check_output_max_size must be positive, to discard check output use "
       "the discard_check_output flag"},
      {R"("cache":{"entry_fetch_rate":-1})",
       "cache.entry_fetch_rate must be strictly positive, was: -1"},
      {R"("ports":{"sidecar_min_port":5,"sidecar_max_port":1})",
       "sidecar_min_port must be less than sidecar_max_port. To disable, set "
       "both to zero."},
  };
  for (auto& [keys, text] : rules)
    CHECK(error_of(keys) == text);
}

TEST_CASE("limits that the log of Raft cannot hold are lowered, with a "
          "warning") {
  auto config = config_of(R"("limits":{"kv_max_value_size":33554432,)"
                          R"("txn_max_req_len":33554432})");
  CHECK(config.limits.kv_max_value_size < model::command_bytes_max);
  CHECK(config.limits.txn_max_req_len < 2 * model::command_bytes_max);
  REQUIRE(config.warnings.size() == 2);
  CHECK(config.warnings[0].find("limits.kv_max_value_size = 33554432") == 0);
  CHECK(
      config_of(R"("limits":{"kv_max_value_size":1048576})").warnings.empty());
}

TEST_CASE("datacenters are folded and have few characters") {
  CHECK(config_of(R"("datacenter":"DC-Upper")").datacenter == "dc-upper");
  CHECK(error_of(R"("datacenter":"Bad DC!")") ==
        "datacenter cannot be \"bad dc!\". Please use only [a-z0-9-_]");
  CHECK(error_of(R"("datacenter":"")") == "datacenter cannot be empty");
  CHECK(error_of(R"("primary_datacenter":"x!")") ==
        "acl_datacenter cannot be \"x!\". Please use only [a-z0-9-_]");
  CHECK(config_of(R"("datacenter":"east")").primary_datacenter == "east");
}

TEST_CASE("a directory for data is needed and must be one") {
  CHECK(error_of(R"("data_dir":"")") == "data_dir cannot be empty");
  CHECK(error_of(R"("data_dir":"/dev/null")") ==
        "data_dir \"/dev/null\" is not a directory");
}

TEST_CASE("odd node names are a warning only") {
  auto warnings = config_of(R"("node_name":"a b!")").warnings;
  REQUIRE(warnings.size() == 1);
  CHECK(warnings[0].starts_with(
      "Node name \"a b!\" will not be discoverable via DNS due to invalid"));
  warnings =
      config_of("\"node_name\":\"" + std::string(64, 'a') + "\"").warnings;
  REQUIRE(warnings.size() == 1);
  CHECK(warnings[0].find("due to it being too long") != std::string::npos);
  CHECK(error_of(R"("node_name":" ")") == "node_name cannot be empty");
}

TEST_CASE("metadata has limits") {
  auto refused = [](const std::string& pairs, const std::string& why) {
    auto text = error_of("\"node_meta\":{" + pairs + "}");
    CHECK(text.starts_with("node_meta invalid: "));
    CHECK(text.ends_with(why));
  };
  refused(R"("consul-a":"b")",
          "Key prefix 'consul-' is reserved for internal use");
  refused(R"("b@d":"b")", "Key contains invalid characters");
  refused(R"("":"b")", "Key cannot be blank");
  refused("\"" + std::string(129, 'k') + R"(":"v")",
          "Key is too long (limit: 128 characters)");
  refused(R"("k":")" + std::string(513, 'v') + "\"",
          "Value is too long (limit: 512 characters)");
  std::string many;
  for (int i = 0; i < 65; ++i)
    many += (i ? ",\"" : "\"") + std::to_string(i) + "\":\"v\"";
  refused(many, "Node metadata cannot contain more than 64 key/value pairs");
}

TEST_CASE("bootstrap belongs to servers and to one way of doing it") {
  CHECK(error_of(R"("bootstrap":true)") ==
        "'bootstrap = true' requires 'server = true'");
  CHECK(error_of(R"("bootstrap_expect":3)") ==
        "'bootstrap_expect > 0' requires 'server = true'");
  CHECK(error_of(R"("server":true,"bootstrap":true,"bootstrap_expect":3)") ==
        "'bootstrap_expect > 0' and 'bootstrap = true' are mutually "
        "exclusive");
  config_draft draft;
  preset_dev_mode(draft);
  auto done = finish(R"("bootstrap_expect":3)", draft);
  CHECK(done.failure().text ==
        "'bootstrap_expect > 0' not allowed in dev mode");
}

TEST_CASE("a lone server may be named in both ways at once") {
  auto config =
      config_of(R"("server":true,"bootstrap":true,"bootstrap_expect":1)");
  CHECK(config.bootstrap);
  CHECK(config.bootstrap_expect == 0);
  CHECK(error_of(R"("bootstrap_expect":1)") ==
        "'bootstrap = true' requires 'server = true'");
}

TEST_CASE("definitions with words that mean nothing make plain services") {
  auto config = config_of(R"("service":{"name":"a","kind":"zz",
    "address":"0.0.0.0","check":{"ttl":"1s","status":"odd"}})");
  CHECK(config.services[0].service.kind.empty());
  CHECK(config.services[0].checks[0].status.empty());
  CHECK(config.warnings ==
        std::vector<std::string>{
            "service \"a\": kind \"zz\" is unknown and is ignored",
            "check \"\": status \"odd\" is ignored: it must be passing, "
            "warning or critical"});
}

TEST_CASE("proxies and sidecars are judged with the settings") {
  CHECK(error_of(R"("service":{"name":"a","proxy":{"mesh_gateway":
    {"mode":"zz"}}})") == one("Invalid Mesh Gateway Mode: \"zz\""));
  CHECK(error_of(R"("service":{"name":"a","connect":{"sidecar_service":{"proxy":
    {"upstreams":[{"destination_name":"b","local_bind_port":1,
    "mesh_gateway":{"mode":"zz"}}]}}}})") ==
        one("Invalid Mesh Gateway Mode: \"zz\""));
  CHECK(error_of(R"("service":{"name":"a","connect":{"sidecar_service":
    {"id":"b"}}})") == one("sidecar_service can't specify an ID"));
  CHECK(error_of(R"("service":{"name":"a","connect":{"sidecar_service":
    {"connect":{"sidecar_service":{}}}}})") ==
        one("sidecar_service can't have a nested sidecar_service"));
  CHECK(error_of(R"("service":{"name":"a","kind":"mesh-gateway"})") ==
        "service \"a\": " + one("Port must be non-zero for a mesh-gateway"));
}

TEST_CASE("numbers of servers come with advice") {
  auto config = config_of(R"("server":true,"bootstrap_expect":1)");
  CHECK(config.bootstrap);
  CHECK(config.bootstrap_expect == 0);
  CHECK(config.warnings[0] ==
        "BootstrapExpect is set to 1; this is the same as Bootstrap mode.");
  config = config_of(R"("server":true,"bootstrap_expect":2)");
  CHECK(config.warnings[0].starts_with("bootstrap_expect = 2: A cluster with"));
  config = config_of(R"("server":true,"bootstrap_expect":3)");
  CHECK(config.warnings ==
        std::vector<std::string>{"bootstrap_expect > 0: expecting 3 servers"});
  config = config_of(R"("server":true,"bootstrap_expect":4)");
  CHECK(config.warnings[0].starts_with("bootstrap_expect is even number: "));
}

TEST_CASE("servers stay when told to stop, clients leave") {
  CHECK(config_of("").leave_on_terminate);
  CHECK(!config_of("").skip_leave_on_interrupt);
  CHECK(!config_of(R"("server":true)").leave_on_terminate);
  CHECK(config_of(R"("server":true)").skip_leave_on_interrupt);
  CHECK(config_of(R"("server":true,"leave_on_terminate":true)")
            .leave_on_terminate);
}

TEST_CASE("no two listeners share address and port") {
  CHECK(error_of(R"("ports":{"http":1000,"dns":1000})") ==
        "HTTP address 127.0.0.1:1000 already configured for DNS");
  CHECK(error_of(R"("ports":{"http":8300})") ==
        "RPC Advertise address 127.0.0.1:8300 already configured for HTTP");
  CHECK(error_of(R"("ports":{"serf_wan":8301})") ==
        "Serf Advertise WAN address 127.0.0.1:8301 already configured for "
        "Serf Advertise LAN");
  CHECK(error_of(R"("ports":{"serf_wan":-1})") == "");
}

TEST_CASE("ports and addresses of listeners are judged together") {
  CHECK(error_of(R"("ports":{"http":99999})") ==
        one("ports.http: invalid port: 99999"));
  CHECK(error_of(R"("addresses":{"http":"nonsense"})") ==
        one("addresses.http: invalid ip address: nonsense"));
  CHECK(error_of(R"("addresses":{"dns":"unix:///x"})") ==
        "DNS address cannot be a unix socket");
  CHECK(error_of(R"("advertise_addr":"0.0.0.0")") ==
        "Advertise address cannot be 0.0.0.0, :: or [::]");
  CHECK(error_of(R"("advertise_addr_wan":"::")") ==
        "Advertise WAN address cannot be 0.0.0.0, :: or [::]");
  CHECK(error_of(R"("recursors":["0.0.0.0"])") ==
        "DNS recursor address cannot be 0.0.0.0, :: or [::]");
}

TEST_CASE("plain errors come before complaints about single values") {
  CHECK(error_of(R"("ports":{"http":99999},"datacenter":"")") ==
        "datacenter cannot be empty");
}

TEST_CASE("networks must be in CIDR form") {
  CHECK(error_of(R"("http_config":{"allow_write_http_from":["x"]})") ==
        one("allow_write_http_from: invalid cidr: x"));
  CHECK(error_of(R"("serf_lan_allowed_cidrs":["x"])") ==
        "serf_lan_allowed_cidrs: " + one("invalid cidr: x"));
}

TEST_CASE("allowed hosts are names alone") {
  CHECK(config_of(R"("http_config":{"allowed_hosts":["consul.example"]})")
            .http.allowed_hosts == std::vector<std::string>{"consul.example"});
  CHECK(error_of(R"("http_config":{"allowed_hosts":["a.example:8500"]})") ==
        one("http_config.allowed_hosts: \"a.example:8500\" is not a valid "
            "hostname; omit the scheme and the port"));
}

TEST_CASE("a recursor that is named twice is asked once") {
  CHECK(config_of(R"("recursors":["10.0.0.1","10.0.0.2","10.0.0.1"])")
            .recursors == std::vector<std::string>{"10.0.0.1", "10.0.0.2"});
}

TEST_CASE("gossip keys are base64") {
  CHECK(error_of(R"("encrypt":"abc")") ==
        "encrypt has invalid key: illegal base64 data at input byte 0");
  CHECK(error_of(R"("encrypt":"a*cd")") ==
        "encrypt has invalid key: illegal base64 data at input byte 1");
  CHECK(error_of(R"("encrypt":"MTIzNDU2Nzg5MDEyMzQ1Ng==")") == "");
}

TEST_CASE("services have sane weights and metadata") {
  CHECK(error_of(R"("service":{"name":"a","weights":{"passing":-1}})") ==
        one("Invalid weight definition for service a: Passing must be greater "
            "than 0"));
  CHECK(error_of(R"("service":{"name":"a","weights":{"warning":70000}})") ==
        one("Invalid weight definition for service a: DNS Weight must be "
            "between 0 and 65535"));
  CHECK(error_of(R"("service":{"name":"a","meta":{"consul-x":"1"}})")
            .find("invalid meta for service a: ") != std::string::npos);
  // As by HTTP: this key says that a gateway connects datacenters.
  CHECK(error_of(R"("service":{"name":"g","kind":"mesh-gateway","port":1,
    "meta":{"consul-wan-federation":"1"}})") == "");
}

TEST_CASE("names that mean something else are refused") {
  CHECK(error_of(R"("alt_domain":"node.x")") ==
        "alt_domain cannot start with {service,connect,node,query,addr,dc1}");
  CHECK(error_of(R"("alt_domain":"dc1")") == "");
  CHECK(error_of(R"("connect":{"ca_provider":"bogus"})") ==
        "bogus is not a valid CA provider");
  CHECK(error_of(R"("segment":"x")") ==
        "Network segments are not supported in this version of Consul");
  CHECK(error_of(R"("config_entries":{"bootstrap":[{"kind":"bogus"}]})") ==
        "config_entries.bootstrap[0]: invalid config entry kind: bogus");
  CHECK(error_of(R"("ui_content_path":"a b")") ==
        "ui-content-path can only contain alphanumeric, -, _, or /. received: "
        "/a b/");
  CHECK(config_of(R"("ui_content_path":"console")").ui_content_path ==
        "/console/");
}

TEST_CASE("domains end in a dot and log levels are capitals") {
  CHECK(config_of(R"("domain":"a.b")").domain == "a.b.");
  CHECK(config_of(R"("log_level":"warn")").log.level == "WARN");
}

TEST_CASE("metric filters are sorted by their sign") {
  auto config =
      config_of(R"("telemetry":{"prefix_filter":["x","+y","-z",""]})");
  CHECK(config.telemetry.allowed_prefixes == std::vector<std::string>{"y"});
  CHECK(config.telemetry.blocked_prefixes == std::vector<std::string>{"z"});
  CHECK(config.warnings.size() == 2);
}

TEST_CASE("traces need the URL of a collector, and errors keep its secrets") {
  auto telemetry = [](const std::string& keys) {
    return R"("telemetry":{)" + keys + "}";
  };
  auto chosen = config_of(telemetry(R"("otlp_endpoint":"https://a:4318/b",)"
                                    R"("otlp_headers":{"Api-Key":"secret"},)"
                                    R"("trace_slower_than":"0s")"))
                    .telemetry;
  CHECK(chosen.otlp_endpoint == "https://a:4318/b");
  CHECK(chosen.otlp_headers.at("Api-Key") == "secret");
  CHECK(chosen.trace_slower_than == span{});
  CHECK(config_of("").telemetry.otlp_endpoint.empty());
  for (auto* url : {"localhost:4318", "127.0.0.1", "ftp://a", "http://a/?b",
                    "http://a/#b", "http://"}) {
    CAPTURE(url);
    auto text =
        error_of(telemetry(R"("otlp_endpoint":")" + std::string(url) + R"(")"));
    CHECK(text.find("telemetry.otlp_endpoint: ") != text.npos);
  }
  for (auto* pair : {R"("a b":"secret")", R"("a":"secret\n")"}) {
    auto text =
        error_of(telemetry(R"("otlp_headers":{)" + std::string(pair) + "}"));
    CHECK(text.find("telemetry.otlp_headers: ") != text.npos);
    CHECK(text.find("secret") == text.npos);
  }
  auto text = error_of(telemetry(R"("trace_slower_than":"-1s")"));
  CHECK(text.find("telemetry.trace_slower_than: -1s must not be negative") !=
        text.npos);
}

TEST_CASE("a starting agent looks at level, node id, TLS and watches") {
  auto startup = [](const std::string& keys) {
    auto config = config_of(keys);
    auto done = check_startup(config);
    if (done)
      done = check_host(config);
    return done ? "" : done.failure().text;
  };
  CHECK(startup("") == "");
  CHECK(startup(R"("log_level":"bogus")") ==
        "Invalid log level: bogus. Valid log levels are: [TRACE DEBUG INFO "
        "WARN ERR ERROR]");
  CHECK(startup(R"("node_id":"xyz")") ==
        "failed to setup node ID: specified NodeID is invalid: uuid string is "
        "wrong length");
  CHECK(startup(R"("node_id":"abcdef0g-2345-6789-abcd-ef0123456789")")
            .ends_with("encoding/hex: invalid byte: U+0067 'g'"));
  CHECK(startup(R"("node_id":"abcdef01x2345-6789-abcd-ef0123456789")")
            .ends_with("uuid is improperly formatted"));
  CHECK(startup(R"("node_id":"ABCDEF01-2345-6789-ABCD-EF0123456789")") == "");
  CHECK(startup(R"("tls_min_version":"tls99")") ==
        "TLSMinVersion: value tls99 not supported, please specify one of "
        "[tls10, tls11, tls12, tls13]");
  auto watch = [&](const std::string& text) {
    auto said = startup("\"watches\":[" + text + "]");
    CHECK((said.empty() || said.starts_with("Failed to parse watch (")));
    return said.substr(std::min(said.size(), said.rfind("): ") + 3));
  };
  CHECK(watch(R"({"type":"key","key":"k","args":["x"]})") == "");
  CHECK(watch(R"({"type":"bogus","args":["x"]})") ==
        "Unsupported watch type: bogus");
  CHECK(watch(R"({"key":"k","args":["x"]})") == "Watch type must be specified");
  CHECK(watch(R"({"type":"key","args":["x"]})") ==
        "Must specify a single key to watch");
  CHECK(watch(R"({"type":"key","key":"k"})") == "Must define a watch handler");
  CHECK(watch(R"({"type":"key","key":"k","args":["x"],"handler":"y"})") ==
        "Only one watch handler allowed");
  CHECK(watch(R"({"type":"key","key":"k","handler_type":"http"})") ==
        "Handler type 'http' requires 'http_handler_config' to be set");
  CHECK(watch(R"({"type":"key","key":5,"args":["x"]})") ==
        "Expecting key to be a string");
  CHECK(watch(R"({"type":"key","key":"k","args":["x"],"b":1,"a":2})") ==
        "Invalid parameters: [b a]");
  CHECK(watch(R"({"type":"key","key":"k","args":[1]})") ==
        "Watch args must be a list of strings");
  CHECK(watch(R"({"type":"key","key":"k","handler_type":"x","args":["x"]})") ==
        "Handler type 'x' not recognized");
  CHECK(watch(R"({"type":"connect_roots","args":["x"]})") ==
        "Watch type connect_roots is not allowed in agent config");
  CHECK(watch(R"({"type":"service","service":"x","tag":["a",5]})") ==
        "Index 1 of tag expected to be string");
  CHECK(watch(R"({"type":"services","stale":"x","args":["x"]})") ==
        "Expecting stale to be a boolean");
  CHECK(watch(R"({"type":"key","key":"k","handler_type":"http",
                  "http_handler_config":{}})") ==
        "Failed to parse 'http_handler_config': Requires 'path' to be set");
}

} // namespace check_test
