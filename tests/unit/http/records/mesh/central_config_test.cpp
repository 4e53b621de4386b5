#include "http/records/mesh/central_config.hpp"
#include "protocol/model/stored_types.hpp"

#include <doctest/doctest.h>

namespace central_config_test {

using namespace praetor;
using namespace praetor::model;

class two_entries final : public entry_source {
public:
  config_entry_ptr find(entry_kind kind, std::string_view name) const override {
    auto found = all.find({kind, std::string(name)});
    return found == all.end() ? nullptr : found->second;
  }
  config_entry_list list(entry_kind) const override { return {}; }
  void put(std::string name, entry_body body) {
    auto made = std::make_shared<config_entry>();
    made->name = name;
    made->body = std::move(body);
    auto kind = kind_of(*made);
    all[{kind, name}] = std::move(made);
  }

private:
  std::map<std::pair<entry_kind, std::string>, config_entry_ptr> all;
};

service proxy() {
  service made;
  made.kind = "connect-proxy";
  made.name = "s-proxy";
  made.proxy.edit()->destination_name = "s";
  made.proxy.edit()->config_json = R"({"deep":{"a":5},"over":"","own":"yes"})";
  made.proxy.edit()->upstreams_json.text =
      R"([{"DestinationType":"service","DestinationName":"u1",)"
      R"("LocalBindPort":1,"Config":null,"MeshGateway":{}},)"
      R"({"DestinationType":"prepared_query","DestinationName":"u1",)"
      R"("LocalBindPort":2,"Config":null,"MeshGateway":{}}])";
  return made;
}

TEST_CASE("without entries a proxy stays as it is") {
  CHECK(http::with_defaults(proxy(), two_entries()) == proxy().proxy);
  CHECK_FALSE(http::takes_defaults(service{}));
}

TEST_CASE("a proxy is filled up by its service's defaults, then by all") {
  two_entries all;
  all.put("global", proxy_defaults{{R"({"deep":{"a":1,"b":2},"over":"g"})"},
                                   {"local"},
                                   {true, {}}});
  all.put("s", service_defaults{"http", {"remote"}, {}, ""});
  all.put("u1", service_defaults{"grpc", {}, {}, ""});
  auto made = http::with_defaults(proxy(), all);
  CHECK(made.config_json ==
        R"({"deep":{"a":5,"b":2},"over":"g","own":"yes","protocol":"http"})");
  CHECK(made.mesh_gateway_mode == "remote");
  CHECK(made.expose_json.text == R"({"Checks":true})");
  CHECK(made.upstreams_json.text ==
        R"([{"DestinationType":"service","DestinationName":"u1",)"
        R"("LocalBindPort":1,"Config":{"protocol":"grpc"},)"
        R"("MeshGateway":{"Mode":"remote"}},)"
        R"({"DestinationType":"prepared_query","DestinationName":"u1",)"
        R"("LocalBindPort":2,"Config":null,"MeshGateway":{}}])");
}

TEST_CASE("limits, timeouts and UpstreamConfig are merged") {
  service_defaults defaults{.max_inbound_connections = 7,
                            .local_request_timeout_ms = 8};
  auto& central = defaults.upstreams.emplace();
  central.overrides.push_back({.name = "u1", .protocol = "http2"});
  central.defaults = upstream_settings{.protocol = "tcp",
                                       .limits = upstream_limits{9},
                                       .mesh_gateway = {"local"}};
  two_entries entries;
  entries.put("s", defaults);
  entries.put("u1", service_defaults{"grpc"});
  auto merged = http::with_defaults(proxy(), entries);
  CHECK(merged.config_json ==
        R"({"deep":{"a":5},"local_request_timeout_ms":8,)"
        R"("max_inbound_connections":7,"over":"","own":"yes"})");
  auto first = merged.upstreams_json.decode().at(0);
  CHECK(first.config.json ==
        R"({"limits":{"max_connections":9},"protocol":"http2"})");
  CHECK(first.mesh_gateway.mode == "local");

  central.defaults->envoy_cluster_json.assign(100'000, 'a');
  entries.put("s", defaults);
  auto bounded = http::with_defaults(proxy(), entries).upstreams_json.decode();
  CHECK(bounded.at(0).config.json.size() > 100'000);
  CHECK(bounded.at(1).config.json.empty());
}

} // namespace central_config_test
