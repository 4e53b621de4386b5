#include "http/cli/connect/envoy_bootstrap.hpp"

#include "http/cli/connect/sidecars.hpp"
#include "http/cli/text.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <charconv>
#include <memory>
#include <netdb.h>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* agent_cluster = "local_agent";
constexpr const char* admin_cluster = "self_admin";
constexpr const char* prometheus_cluster = "prometheus_backend";
constexpr const char* collector_cluster = "consul_telemetry_collector_loopback";
constexpr const char* type_prefix = "type.googleapis.com/envoy.";

std::string type_of(const char* name) {
  return std::string(type_prefix) + name;
}

json::value address_of(const listening_place& at) {
  if (!at.path.empty())
    return {{"pipe", {{"path", at.path}}}};
  return {
      {"socket_address", {{"address", at.address}, {"port_value", at.port}}}};
}

json::object cluster(const char* name, const listening_place& at) {
  json::value endpoint = {{"endpoint", {{"address", address_of(at)}}}};
  return {{"name", name},
          {"type", "STATIC"},
          {"connect_timeout", "1s"},
          {"load_assignment",
           {{"cluster_name", name},
            {"endpoints",
             json::array{{{"lb_endpoints", json::array{endpoint}}}}}}}};
}

json::value tls_socket(const char* context_type, const char* protocol,
                       const std::string& ca_pem, const std::string& cert_file,
                       const std::string& key_file) {
  json::object common;
  common["alpn_protocols"] = json::array{protocol};
  common["validation_context"].emplace_object()["trusted_ca"] =
      json::object{{"inline_string", ca_pem}};
  auto file = [](auto& name) { return json::object{{"filename", name}}; };
  if (!cert_file.empty())
    common["tls_certificates"].emplace_array().push_back(
        {{"certificate_chain", file(cert_file)},
         {"private_key", file(key_file)}});
  return {{"name", "tls"},
          {"typed_config",
           {{"@type",
             type_of("extensions.transport_sockets.tls.v3.") + context_type},
            {"common_tls_context", common}}}};
}

json::value with_http2(json::object out, const json::value& http2) {
  out["typed_extension_protocol_options"] = {
      {"envoy.extensions.upstreams.http.v3.HttpProtocolOptions",
       {{"@type", type_of("extensions.upstreams.http.v3.HttpProtocolOptions")},
        {"explicit_http_config", {{"http2_protocol_options", http2}}}}}};
  return out;
}

// An agent that is gone without a word is noticed, and another try begins.
json::value agent(const envoy_bootstrap& from) {
  json::value http2 = {
      {"connection_keepalive", {{"interval", "30s"}, {"timeout", "10s"}}}};
  auto out = cluster(agent_cluster, from.agent);
  if (!from.authorities.empty())
    out["transport_socket"] =
        tls_socket("UpstreamTlsContext", "h2", from.authorities,
                   from.certificate_file, from.key_file);
  return with_http2(out, http2);
}

json::value dynamic_resources(const std::string& token) {
  json::value same_stream = {{"ads", json::object()},
                             {"initial_fetch_timeout", "0s"},
                             {"resource_api_version", "V3"}};
  json::object service = {{"envoy_grpc", {{"cluster_name", agent_cluster}}}};
  if (!token.empty())
    service["initial_metadata"] =
        json::array{{{"key", "x-consul-token"}, {"value", token}}};
  return {{"lds_config", same_stream},
          {"cds_config", same_stream},
          {"ads_config",
           {{"api_type", "DELTA_GRPC"},
            {"transport_api_version", "V3"},
            {"grpc_services", json::array{service}}}}};
}

// Envoy's own limit of 100 instructions rejects patterns of everyday size.
json::value runtime_layers() {
  constexpr int program_size_max = 1 << 20; // as Consul
  json::object values;
  values["re2.max_program_size.error_level"] = program_size_max;
  json::object layer;
  layer["name"] = "base";
  layer["static_layer"] = values;
  json::object runtime;
  runtime["layers"].emplace_array().push_back(layer);
  return runtime;
}

struct exposed_admin_path {
  const char* config_key; // holds the listener's address
  std::string name;
  const char* match; // "path" or "prefix"
  std::string path;
  const char* admin_path;
  const char* cluster = admin_cluster;
  json::object filter_chain = {}; // without its filters
};

// Lets others read one path of the admin interface, and nothing else there.
result<json::value> statistics_listener(const exposed_admin_path& exposed,
                                        const std::string& at) {
  auto place = parse_place(at);
  if (!place)
    return place.failure();
  json::value route = {
      {"match", json::object{{exposed.match, exposed.path}}},
      {"route",
       {{"cluster", exposed.cluster}, {"prefix_rewrite", exposed.admin_path}}}};
  json::value host = {{"name", admin_cluster},
                      {"domains", json::array{"*"}},
                      {"routes", json::array{route}}};
  json::value router = {
      {"name", "envoy.filters.http.router"},
      {"typed_config",
       {{"@type", type_of("extensions.filters.http.router.v3.Router")}}}};
  json::value manager = {
      {"@type", type_of("extensions.filters.network.http_connection_manager.v3."
                        "HttpConnectionManager")},
      {"stat_prefix", exposed.name},
      {"route_config", {{"virtual_hosts", json::array{host}}}},
      {"http_filters", json::array{router}}};
  json::value filter = {
      {"name", "envoy.filters.network.http_connection_manager"},
      {"typed_config", manager}};
  auto chain = exposed.filter_chain;
  chain["filters"].emplace_array().push_back(filter);
  return json::value{{"name", exposed.name + "_listener"},
                     {"address", address_of(*place)},
                     {"filter_chains", json::array(1, chain)}};
}

// Text that holds one JSON value, or several parted by commas.
status add_given(const json::value& config, const char* key, json::array& to) {
  auto text = text_of(config, key);
  if (text.empty())
    return {};
  auto all = parse_json_document("[" + text + "]");
  if (!all)
    return named(key, all.failure());
  for (auto& one : all->get_array())
    to.push_back(one);
  return {};
}

status add_statistics(const envoy_bootstrap& from, json::array& clusters,
                      json::array& listeners) {
  const auto& options = from.prometheus;
  exposed_admin_path prometheus{"envoy_prometheus_bind_addr",
                                "envoy_prometheus_metrics", "path",
                                options.scrape_path, "/stats/prometheus"};
  if (!options.backend_port.empty()) {
    auto backend = split_place("127.0.0.1:" + options.backend_port);
    if (!backend)
      return named("-prometheus-backend-port", backend.failure());
    clusters.push_back(cluster(prometheus_cluster, *backend));
    prometheus.cluster = prometheus_cluster;
  }
  if (!options.cert_file.empty())
    prometheus.filter_chain["transport_socket"] =
        tls_socket("DownstreamTlsContext", "http/1.1", options.ca_pem,
                   options.cert_file, options.key_file);
  const exposed_admin_path paths[] = {
      prometheus,
      {"envoy_stats_bind_addr", "envoy_metrics", "prefix", "/stats", "/stats"},
      {"envoy_ready_bind_addr", "envoy_ready", "path", "/ready", "/ready"}};
  for (const auto& exposed : paths) {
    auto at = text_of(from.config, exposed.config_key);
    if (at.empty())
      continue;
    auto made = statistics_listener(exposed, at);
    if (!made)
      return named(exposed.config_key, made.failure());
    listeners.push_back(*std::move(made));
  }
  auto is_admin = [](auto& listed) {
    return text_of(listed, "name") == admin_cluster;
  };
  if (!listeners.empty() && std::ranges::none_of(clusters, is_admin))
    clusters.push_back(cluster(admin_cluster, from.admin));
  if (!from.telemetry_socket.empty())
    clusters.push_back(
        with_http2(cluster(collector_cluster, {{}, 0, from.telemetry_socket}),
                   json::object()));
  return {};
}

// "udp://HOST:PORT" or "unix://PATH"; "$NAME" is a variable that has one.
status add_sink(const json::value& config, const char* key, const char* type,
                json::array& to) {
  auto url = text_of(config, key);
  if (url.starts_with('$'))
    url = environment_text(url.c_str() + 1);
  for (std::string_view own_host : {"${HOST_IP}", "$HOST_IP"})
    if (auto at = url.find(own_host); at != url.npos)
      url.replace(at, own_host.size(), environment_text("HOST_IP"));
  if (url.empty())
    return {};
  auto place = parse_place(url);
  if (!place)
    return named(key, place.failure());
  to.push_back({{"name", key},
                {"typed_config",
                 {{"@type", type_of(type)}, {"address", address_of(*place)}}}});
  return {};
}

json::value collector_sink() {
  json::object config;
  config["@type"] = type_of("config.metrics.v3.MetricsServiceConfig");
  config["emit_tags_as_labels"] = true;
  config["grpc_service"]
      .emplace_object()["envoy_grpc"]
      .emplace_object()["cluster_name"] = collector_cluster;
  return {{"name", "envoy.stat_sinks.metrics_service"},
          {"typed_config", config}};
}

// Envoy takes durations only in seconds.
status add_flush_interval(const json::value& config, json::object& to) {
  constexpr const char* key = "envoy_stats_flush_interval";
  auto text = text_of(config, key);
  if (text.empty())
    return {};
  auto time = parse_duration(text);
  if (!time || *time < std::chrono::milliseconds(1) ||
      *time >= std::chrono::minutes(5))
    return bad_input(std::string(key) +
                     ": must be at least 1ms and less than 5m");
  bool is_seconds = text.find_first_not_of("0123456789.") == text.find('s');
  to["stats_flush_interval"] =
      is_seconds
          ? text
          : std::to_string(std::chrono::duration<double>(*time).count()) + "s";
  return {};
}

// Where Envoy sends statistics and traces.
status add_telemetry(const envoy_bootstrap& from, json::object& to) {
  json::array sinks;
  for (auto [key, type] :
       {std::pair("envoy_statsd_url", "config.metrics.v3.StatsdSink"),
        std::pair("envoy_dogstatsd_url", "config.metrics.v3.DogStatsdSink")})
    if (auto ok = add_sink(from.config, key, type, sinks); !ok)
      return ok;
  if (auto ok = add_given(from.config, "envoy_extra_stats_sinks_json", sinks);
      !ok)
    return ok;
  if (!from.telemetry_socket.empty()) {
    if (sinks.empty())
      to["stats_flush_interval"] = "60s";
    sinks.push_back(collector_sink());
  }
  to["stats_sinks"] = sinks;
  to["stats_config"] = stats_config_of(from);
  if (auto ok = add_flush_interval(from.config, to); !ok)
    return ok;
  for (auto [key, name] : {std::pair("envoy_stats_config_json", "stats_config"),
                           std::pair("envoy_tracing_json", "tracing")}) {
    json::array given;
    if (auto ok = add_given(from.config, key, given); !ok)
      return ok;
    if (!given.empty())
      to[name] = given.front();
  }
  return {};
}

// The user's whole bootstrap, with its fields {{ .Name }} filled in.
result<json::value> fill_template(std::string text,
                                  const envoy_bootstrap& from) {
  const std::map<std::string, std::string> fields = {
      {".ProxyCluster", from.service},
      {".ProxySourceService", from.service},
      {".ProxyID", from.proxy},
      {".Datacenter", from.datacenter},
      {".Namespace", "default"},
      {".Partition", "default"},
      {".AgentAddress", from.agent.address},
      {".AgentPort", std::to_string(from.agent.port)},
      {".AgentSocket", from.agent.path},
      {".AgentCAPEM", from.authorities},
      {".AdminAccessLogPath", from.admin_log},
      {".AdminBindAddress", from.admin.address},
      {".AdminBindPort", std::to_string(from.admin.port)},
      {".LocalAgentClusterName", agent_cluster},
      {".PrometheusScrapePath", from.prometheus.scrape_path},
      {".PrometheusBackendPort", from.prometheus.backend_port},
      {".Token", from.token}};
  for (auto at = text.find("{{"); at != text.npos; at = text.find("{{", at)) {
    auto end = std::min(text.find("}}", at), text.size());
    auto name = text.substr(at + 2, end - at - 2);
    std::erase_if(name, [](char c) { return c == ' ' || c == '-'; });
    auto found = fields.find(name);
    if (found == fields.end())
      return bad_input("{{" + name +
                       "}} is not a known template field; conditions and loops "
                       "are not supported");
    auto quoted = json::serialize(json::string(found->second));
    text.replace(at, end + 2 - at, quoted, 1, quoted.size() - 2);
    at += quoted.size() - 2;
  }
  return parse_json_document(text);
}

result<std::string> resolve(const std::string& host) {
  addrinfo wanted{};
  wanted.ai_family = AF_UNSPEC;
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (int why = ::getaddrinfo(host.c_str(), nullptr, &wanted, &found))
    return fail(errc::not_found, host + ": " + ::gai_strerror(why));
  std::unique_ptr<addrinfo, void (*)(addrinfo*)> all(found, ::freeaddrinfo);
  // An agent listens at 127.0.0.1 unless it is told otherwise.
  for (auto* one = found; one != nullptr; one = one->ai_next)
    if (one->ai_family == AF_INET)
      found = one;
  char text[NI_MAXHOST];
  if (int why = ::getnameinfo(found->ai_addr, found->ai_addrlen, text,
                              sizeof text, nullptr, 0, NI_NUMERICHOST))
    return fail(errc::not_found, host + ": " + ::gai_strerror(why));
  return std::string(text);
}

} // namespace

std::optional<std::string> resolve_host(const std::string& host) {
  auto found = resolve(host);
  return found ? std::optional(*found) : std::nullopt;
}

result<listening_place> split_place(const std::string& text, int port_min) {
  auto parts = health::split_host_port(text);
  if (!parts)
    return bad_input("address " + text +
                     ": expected HOST:PORT, with a port up to 65535");
  listening_place out;
  auto* end = parts->port.data() + parts->port.size();
  auto [at, why] = std::from_chars(parts->port.data(), end, out.port);
  if (at != end || why != std::errc() || out.port < port_min ||
      out.port > 65535)
    return bad_input("address " + text + ": the port must be an integer from " +
                     std::to_string(port_min) + " to 65535");
  out.address = parts->host;
  return out;
}

result<listening_place> parse_place(const std::string& text, int port_min) {
  auto scheme = text.find("://");
  auto rest = scheme == text.npos ? text : text.substr(scheme + 3);
  if (text.starts_with("unix://"))
    return listening_place{{}, 0, rest};
  auto out = split_place(rest, port_min);
  if (!out)
    return out;
  auto address = resolve(out->address.empty() ? "0.0.0.0" : out->address);
  if (!address)
    return address.failure();
  out->address = *address;
  return out;
}

result<json::value> make_bootstrap(const envoy_bootstrap& from) {
  constexpr const char* whole = "envoy_bootstrap_json_tpl";
  if (auto text = text_of(from.config, whole); !text.empty()) {
    auto made = fill_template(text, from);
    return made ? made : named(whole, made.failure());
  }
  json::array clusters = {agent(from)};
  json::array listeners;
  auto added =
      add_given(from.config, "envoy_extra_static_clusters_json", clusters);
  if (added)
    added = add_statistics(from, clusters, listeners);
  if (added)
    added =
        add_given(from.config, "envoy_extra_static_listeners_json", listeners);
  if (!added)
    return added.failure();
  json::object out;
  json::value log = {
      {"name", "envoy.access_loggers.file"},
      {"typed_config",
       {{"@type", type_of("extensions.access_loggers.file.v3.FileAccessLog")},
        {"path", from.admin_log}}}};
  out["admin"] = {{"access_log", json::array{log}},
                  {"address", address_of(from.admin)}};
  out["node"] = {{"cluster", from.service}, {"id", from.proxy}};
  out["static_resources"] = {{"clusters", clusters}, {"listeners", listeners}};
  out["dynamic_resources"] = dynamic_resources(from.token);
  out["layered_runtime"] = runtime_layers();
  if (auto ok = add_telemetry(from, out); !ok)
    return ok.failure();
  return json::value(out);
}

} // namespace praetor::http::cli
