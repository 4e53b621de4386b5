#include "http/xds/proxy_settings.hpp"

#include "tests/unit/http/xds/planning.hpp"

namespace xds_proxy_settings_test {

using namespace praetor;
using namespace praetor::http::xds;

TEST_CASE("a registration outranks service-defaults and proxy-defaults") {
  const model::service_proxy proxy{.config_json =
                                       R"({"local_request_timeout_ms":0,
    "envoy_extensions":[{"name":"own"}]})"};
  const model::service_defaults service{
      .protocol = "grpc", .mode = "direct", .local_request_timeout_ms = 7};
  const model::proxy_defaults global{.config = {R"({"protocol":"http"})"},
                                     .mesh_gateway = {"local"},
                                     .mode = "transparent",
                                     .extensions = {{"global"}}};
  auto merged = effective_settings(settings_in(proxy), settings_in(service),
                                   settings_in(global));
  CHECK(merged.config.number("local_request_timeout_ms") == 0);
  CHECK(merged.protocol() == "grpc");
  CHECK(merged.mode == "direct");
  CHECK(merged.gateway_mode == "local");
  REQUIRE(merged.extensions.size() == 2);
  CHECK(merged.extensions[1].name == "own");
}

TEST_CASE("an upstream outranks its override and the defaults") {
  auto entry = read_entry<model::service_defaults>(R"({"UpstreamConfig":{
    "Overrides":[{"Name":"db","ConnectTimeoutMs":1}],
    "Defaults":{"ConnectTimeoutMs":2,"MeshGateway":{"Mode":"local"}}}})");
  auto db = effective_settings(
      {.destination_name = "db", .mesh_gateway = {"none"}}, settings_in(entry));
  CHECK(db.config.number("connect_timeout_ms") == 1);
  CHECK(db.gateway_mode == "none");
  auto other = effective_settings({}, settings_in(entry));
  CHECK(other.config.number("connect_timeout_ms") == 2);
  CHECK(other.gateway_mode == "local");
}

TEST_CASE("Config keys set the fields of the same name, except MutualTLSMode") {
  model::service instance;
  instance.proxy = model::service_proxy{.config_json = R"({
    "rate_limits":{"instance_level":{"requests_per_second":5}},
    "access_logs":[{"enabled":true}], "mesh_gateway":{"mode":"local"},
    "expose":{"paths":[{"path":"/ready"}]}, "local_service_port":"81",
    "upstream_config":{"Overrides":[{"Name":"db","ConnectTimeoutMs":1}]},
    "mutual_tls_mode":"permissive"})"};
  const proxy_registration proxy(instance);
  CHECK(or_empty(proxy.own.rate_limits).instance_level.requests_per_second ==
        5);
  CHECK(proxy.own.access_logs.enabled);
  CHECK(proxy.own.gateway_mode == "local");
  CHECK(proxy.own.expose.paths.at(0).path == "/ready");
  CHECK(proxy.instance.proxy->local_port == 81);
  CHECK(effective_settings({.destination_name = "db"}, proxy.own)
            .config.number("connect_timeout_ms") == 1);
  CHECK(proxy.own.mutual_tls_mode.empty());
}

TEST_CASE("a response may have unknown fields and whitespace, but no damage") {
  CHECK(read_entry<model::mesh_config>(
            R"({ "Unknown": [1], "ValidateClusters": true })")
            .validate_clusters);
  CHECK(!read_permissions(R"({"web":[{"SourceName":"a","Action":"de)"));
}

TEST_CASE("a proxy needs no registration at the local agent") {
  planning::api server;
  server.statuses[planning::self] = 404;
  const proxy_registration proxy(
      {.kind = "connect-proxy",
       .port = 20000,
       .proxy = model::service_proxy{.destination_name = "web"}});
  auto planned =
      server.settle([&](mesh& view) { return configure_proxy(view, proxy); });
  REQUIRE(planned);
  CHECK(server.round.is_complete);
  CHECK(planned->resources[static_cast<std::size_t>(kind::listener)].contains(
      "public_listener:0.0.0.0:20000"));
}

} // namespace xds_proxy_settings_test
