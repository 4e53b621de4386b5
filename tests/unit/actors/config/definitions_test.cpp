#include "actors/config/definitions.hpp"

#include "actors/config/draft.hpp"
#include "actors/config/files.hpp"

#include <doctest/doctest.h>

namespace definitions_test {

using namespace praetor;
using namespace praetor::actors;
using namespace std::chrono_literals;

/// What a file of that JSON text gives; `why` receives the error.
agent_config read(std::string_view text, std::string* why = nullptr) {
  auto parsed = parse_json_object(text);
  REQUIRE(parsed.has_value());
  config_draft draft;
  auto done = read_settings(*parsed, draft);
  if (!done && why != nullptr)
    *why = done.failure().text;
  else
    CHECK(done.has_value());
  return draft.config;
}

TEST_CASE("every field of a service is read") {
  auto config = read(R"({"service":{
    "id":"w1","name":"web","tags":["a","b"],"address":"127.9.9.9",
    "port":8080,"meta":{"k":"v"},"enable_tag_override":true,"token":"t",
    "weights":{"passing":7,"warning":2},"kind":"",
    "tagged_addresses":{"lan":{"address":"10.0.0.1","port":1}}}})");
  REQUIRE(config.services.size() == 1);
  auto& definition = config.services[0];
  CHECK(definition.token == "t");
  CHECK(definition.service.id == "w1");
  CHECK(definition.service.name == "web");
  CHECK(definition.service.tags == std::vector<std::string>{"a", "b"});
  CHECK(definition.service.address == "127.9.9.9");
  CHECK(definition.service.port == 8080);
  CHECK(definition.service.meta == model::string_map{{"k", "v"}});
  CHECK(definition.service.enable_tag_override);
  CHECK(definition.service.weights == model::service_weights{7, 2});
  REQUIRE(definition.service.tagged_addresses.has_value());
  CHECK(definition.service.tagged_addresses->at("lan") ==
        model::service_address{"10.0.0.1", 1});
}

TEST_CASE("every field of a check is read") {
  auto config = read(R"({"check":{"id":"i","name":"n","notes":"o",
    "service_id":"s","token":"t","status":"passing","args":["x","y"],
    "http":"http://h","method":"PUT","header":{"A":["b"]},"body":"y",
    "tls_skip_verify":true,"tcp":"t:1","grpc":"g:1","grpc_use_tls":true,
    "docker_container_id":"d","shell":"sh","alias_node":"an",
    "alias_service":"as","ttl":"1s","interval":"2s","timeout":"3s",
    "deregister_critical_service_after":"4s","success_before_passing":5,
    "failures_before_critical":6,"output_max_size":7}})");
  REQUIRE(config.checks.size() == 1);
  model::check_definition want;
  want.id = "i";
  want.name = "n";
  want.notes = "o";
  want.service_id = "s";
  want.token = "t";
  want.status = "passing";
  want.args = {"x", "y"};
  want.http = "http://h";
  want.method = "PUT";
  want.header = {{"A", {"b"}}};
  want.body = "y";
  want.tls_skip_verify = true;
  want.tcp = "t:1";
  want.grpc = "g:1";
  want.grpc_use_tls = true;
  want.docker_container_id = "d";
  want.shell = "sh";
  want.alias_node = "an";
  want.alias_service = "as";
  want.ttl = 1s;
  want.interval = 2s;
  want.timeout = 3s;
  want.deregister_after = 4s;
  want.success_before_passing = 5;
  want.failures_before_critical = 6;
  want.output_max_size = 7;
  CHECK(config.checks[0] == want);
}

TEST_CASE("older spellings of a check's keys are understood") {
  auto config = read(R"({"check":{"ScriptArgs":["x"],"TLSSkipVerify":true,
    "DockerContainerID":"d","ServiceID":"s",
    "DeregisterCriticalServiceAfter":"90m"}})");
  REQUIRE(config.checks.size() == 1);
  CHECK(config.checks[0].args == std::vector<std::string>{"x"});
  CHECK(config.checks[0].tls_skip_verify);
  CHECK(config.checks[0].docker_container_id == "d");
  CHECK(config.checks[0].service_id == "s");
  CHECK(config.checks[0].deregister_after == 90min);
}

TEST_CASE("service and services, check and checks add up") {
  auto config = read(R"({"service":{"name":"a"},
    "services":[{"name":"b"},{"name":"c"}],
    "check":{"id":"x"},"checks":[{"id":"y"}]})");
  CHECK(config.services.size() == 3);
  CHECK(config.checks.size() == 2);
}

TEST_CASE("a service takes check and checks, the list first") {
  auto config = read(R"({"service":{"name":"a","check":{"id":"x"},
    "checks":[{"id":"y"},{"id":"z"}]}})");
  REQUIRE(config.services.size() == 1);
  auto& checks = config.services[0].checks;
  REQUIRE(checks.size() == 3);
  CHECK(checks[0].id == "y");
  CHECK(checks[2].id == "x");
}

TEST_CASE("service may be a list of one, not of two") {
  CHECK(read(R"({"service":[{"name":"a"}]})").services.size() == 1);
  std::string why;
  read(R"({"service":[{"name":"a"},{"name":"b"}]})", &why);
  CHECK(why == "1 error occurred:\n\t* wrong type for service: expected an "
               "object, found a list\n\t  Only one \"service\" block is "
               "allowed here. To define several, use \"services\".\n\n");
}

TEST_CASE("unknown keys of definitions are told with their paths") {
  std::string why;
  read(R"({"service":{"name":"r","checks":[{"script":"x"}]},
           "services":[{"name":"a"},{"EnableTagOverride":true}]})",
       &why);
  CHECK(why == "2 errors occurred:\n"
               "\t* invalid config key service.checks[0].script\n"
               "\t  Did you mean \"service.checks[0].scriptargs\"?\n"
               "\t* invalid config key services[1].EnableTagOverride\n"
               "\t  Did you mean \"services[1].enable_tag_override\"?\n\n");
}

TEST_CASE("weights not given stay at one") {
  auto config = read(R"({"service":{"name":"a","weights":{"warning":5}}})");
  CHECK(config.services[0].service.weights == model::service_weights{1, 5});
}

TEST_CASE("proxies keep what only proxies read in the API's spelling") {
  auto config = read(R"({"service":{"name":"p","kind":"connect-proxy",
    "port":1,"proxy":{"destination_service_name":"web",
    "local_service_port":9,"config":{"my_key":1},
    "upstreams":[{"destination_name":"db","local_bind_port":5,
                  "config":{"k_k":2}}],
    "mesh_gateway":{"mode":"local"}}}})");
  auto& proxy = *config.services[0].service.proxy;
  CHECK(proxy.destination_name == "web");
  CHECK(proxy.local_port == 9);
  CHECK(proxy.config_json == R"({"my_key":1})");
  CHECK(proxy.upstreams_json.text ==
        R"([{"DestinationName":"db","LocalBindPort":5,"Config":{"k_k":2}}])");
  CHECK(proxy.mesh_gateway_mode == "local");
  CHECK(proxy.expose_json.empty());
}

TEST_CASE("files may have the fields of later releases") {
  auto config = read(R"({"service":{"name":"p","socket_path":"/run/p",
    "locality":{"region":"r"},"ports":[{"name":"http","port":80,
    "default":true}],"proxy":{"mode":"transparent","transparent_proxy":{
    "outbound_listener_port":9}}}})");
  auto& service = config.services[0].service;
  CHECK(service.socket_path == "/run/p");
  CHECK(service.port == 80);
  CHECK(service.later_json.text ==
        R"({"Locality":{"Region":"r"},"Ports":[{"Name":"http","Port":80,)"
        R"("Default":true}]})");
  CHECK(service.proxy->later_json.text ==
        R"({"Mode":"transparent","TransparentProxy":)"
        R"({"OutboundListenerPort":9}})");
}

TEST_CASE("a sidecar is kept as JSON text and its keys are judged") {
  auto config = read(R"({"service":{"name":"a","connect":{
    "sidecar_service":{"port":5,"check":{"tcp":"x","ttl":"1s"}}}}})");
  CHECK(config.services[0].sidecar_json ==
        R"({"Port":5,"Check":{"TCP":"x","TTL":"1s"}})");
  std::string why;
  read(R"({"service":{"connect":{"sidecar_service":{"x":1}}}})", &why);
  CHECK(why.find("service.connect.sidecar_service.x") != why.npos);
}

TEST_CASE("watches and config entries are kept as JSON text") {
  auto config = read(R"({"watches":[{"type":"key","key":"k"}],
    "config_entries":{"bootstrap":[{"kind":"proxy-defaults"}]}})");
  CHECK(config.watches ==
        std::vector<std::string>{R"({"type":"key","key":"k"})"});
  CHECK(config.config_entries.size() == 1);
}

/// The same of HCL.
agent_config read_hcl(std::string_view text) {
  auto parsed = http::parse_hcl(text);
  REQUIRE(parsed.has_value());
  config_draft draft;
  auto done = read_settings(*parsed, draft);
  CHECK_MESSAGE(done.has_value(), (done ? "" : done.failure().text));
  return draft.config;
}

// What Consul 1.8.7 makes of these files.
TEST_CASE("a block in a part that is the user's own is an object") {
  auto proxy = read_hcl(R"(service {
    kind = "connect-proxy" name = "p" port = 1
    proxy {
      destination_service_name = "web"
      config { a { b = 1 } l = ["q"] x { y { z = 1 } } two = [1, 2] }
      upstreams {
        destination_name = "db" local_bind_port = 5
        config { limits { max = 3 } list = [{ a = 1 }, { b = 2 }] }
      }
    }
  })")
                   .services.at(0)
                   .service.proxy;
  CHECK(proxy->config_json ==
        R"({"a":{"b":1},"l":"q","x":{"y":{"z":1}},"two":[1,2]})");
  CHECK(proxy->upstreams_json.text ==
        R"([{"DestinationName":"db","LocalBindPort":5,"Config":)"
        R"({"limits":{"max":3},"list":[{"a":1},{"b":2}]}}])");
}

TEST_CASE("a sidecar in HCL is the same as in JSON") {
  auto from_hcl = read_hcl(R"(service {
    name = "web" port = 80
    connect { sidecar_service {
      tags = ["a"]
      meta { k = "v" }
      check { http = "http://h" interval = "1s" header { A = ["b"] } }
      proxy {
        config { c { d = 1 } }
        upstreams { destination_name = "db" local_bind_port = 5 }
        expose { paths { path = "/h" listener_port = 1 } }
        mesh_gateway { mode = "local" }
      }
    } }
  })");
  auto from_json = read(R"({"service":{"name":"web","port":80,"connect":
    {"sidecar_service":{"tags":["a"],"meta":{"k":"v"},
     "check":{"http":"http://h","interval":"1s","header":{"A":["b"]}},
     "proxy":{"config":{"c":{"d":1}},
      "upstreams":[{"destination_name":"db","local_bind_port":5}],
      "expose":{"paths":[{"path":"/h","listener_port":1}]},
      "mesh_gateway":{"mode":"local"}}}}}})");
  CHECK(from_hcl.services.at(0).sidecar_json ==
        from_json.services.at(0).sidecar_json);
  CHECK(from_hcl.services.at(0).sidecar_json.find(
            R"("Proxy":{"Config":{"c":{"d":1}},"Upstreams":[{)") !=
        std::string::npos);
}

TEST_CASE("a sidecar's checks are spelt as the API spells them") {
  auto config = read(R"({"service":{"name":"web","connect":{"sidecar_service":{
    "check":{"id":"a","token":"t","ttl":"1s"},
    "checks":[{"id":"b","name":"n","ttl":"1s"}]}}}})");
  CHECK(config.services.at(0).sidecar_json ==
        R"({"Check":{"CheckID":"a","TTL":"1s"},)"
        R"("Checks":[{"CheckID":"b","Name":"n","TTL":"1s"}]})");
}

TEST_CASE("watches and configuration entries in HCL have objects for blocks") {
  auto config = read_hcl(R"(watches {
    type = "key" key = "k" handler_type = "http"
    http_handler_config { path = "http://h" header { "x-foo" = ["bar"] } }
  }
  watches { type = "key" key = "k" args = ["one"] }
  config_entries { bootstrap {
    kind = "proxy-defaults" name = "global" config { a { b = 1 } }
  } })");
  CHECK(config.watches ==
        std::vector<std::string>{
            R"({"type":"key","key":"k","handler_type":"http",)"
            R"("http_handler_config":{"path":"http://h",)"
            R"("header":{"x-foo":["bar"]}}})",
            R"({"type":"key","key":"k","args":["one"]})"});
  CHECK(config.config_entries ==
        std::vector<std::string>{R"({"kind":"proxy-defaults",)"
                                 R"("name":"global","config":{"a":{"b":1}}})"});
}

} // namespace definitions_test
