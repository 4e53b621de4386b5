#include "http/xds/proxy_settings.hpp"

#include "http/xds/read_json.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/model/mesh/config_fields.hpp"

#include <algorithm>
#include <climits>

namespace praetor::http::xds {
namespace {

// "EnvoyClusterJSON" is "envoy_cluster_json".
std::string config_key_of(std::string_view field) {
  std::string key;
  bool follows_word = false;
  for (const char letter : field) {
    const bool is_lower = letter >= 'a' && letter <= 'z';
    if (follows_word && !is_lower)
      key += '_';
    key += to_lower(letter);
    follows_word = is_lower;
  }
  return key;
}

// A visitor of protocol/model/fields.hpp that makes `Config` keys of fields.
struct config_builder {
  bool omits_zeros = false; // even those that the API shows
  boost::json::object config = {};

  template <class T>
  void field(const char* name, const T& value,
             model::blank empty = model::blank::left_out) {
    if (value != T{} ||
        (std::is_integral_v<T> && empty == model::blank::shown && !omits_zeros))
      store(value, config[config_key_of(name)]);
  }

  template <class T>
  void store(const T& value, boost::json::value& json) const {
    if constexpr (model::is_optional<T>::value) {
      if (value)
        store(*value, json);
    } else if constexpr (std::is_same_v<T, model::counted_span>) {
      json = value.time.count();
    } else if constexpr (std::is_integral_v<T> ||
                         std::is_same_v<T, std::string>) {
      json = value;
    } else {
      config_builder block{omits_zeros};
      describe(block, value);
      json = std::move(block.config);
    }
  }

  template <class T>
  settings build(const T& value) const {
    boost::json::value json;
    store(value, json);
    return settings::owning(std::move(json));
  }
};

settings upstream_config_of(model::upstream_settings central) {
  central.name = central.peer = "";
  return config_builder().build(central);
}

// The inverse of `config_builder`. A field without a key keeps its value.
struct config_reader {
  settings config;

  template <class T>
  void field(const char* name, T& value,
             model::blank = model::blank::shown) const {
    const auto& json = config.value(name);
    if (json.is_null())
      return;
    if constexpr (model::is_optional<T>::value) {
      field(name, value.emplace());
    } else if constexpr (std::is_same_v<T, std::string>) {
      value = config.text(name);
    } else if constexpr (std::is_same_v<T, bool>) {
      value = config.flag(name);
    } else if constexpr (std::is_same_v<T, int>) {
      // Validation rejects -1 and names the field.
      const auto number = config.number(name);
      value = !number || (json.is_number() && whole_number(json) < 0)
                  ? -1
                  : static_cast<int>(std::min<std::uint64_t>(*number, INT_MAX));
    } else if constexpr (model::is_list<T>::value) {
      value.clear();
      for (const auto& item : elements_of(json)) {
        const config_reader block{{&item}};
        describe(block, value.emplace_back());
      }
    } else {
      const config_reader block{config.part(name)};
      describe(block, value);
    }
  }
};

// Released configurations may set these fields inside `Config`. MutualTLSMode
// is excluded, because it would bypass AllowEnablingPermissiveMutualTLS.
void set_config(proxy_settings& layer, const std::string& json) {
  layer.config = settings::parse(json);
  const auto& config = layer.config;
  config_reader{config}.field("AccessLogs", layer.access_logs);
  config_reader{config}.field("RateLimits", layer.rate_limits);
  config_reader{config.part("Expose")}.field("Paths", layer.expose.paths);
  config_reader{config.part("MeshGateway")}.field("Mode", layer.gateway_mode);
  config_reader{config.part("TransparentProxy")}.field(
      "OutboundListenerPort", layer.transparent_proxy.outbound_listener_port);
  layer.upstream_defaults = config.part("UpstreamConfig").part("Defaults");
  for (const auto& item : elements_of(layer.config.value("EnvoyExtensions"))) {
    const settings fields{&item};
    layer.extensions.push_back(
        {fields.text("Name"),
         fields.value("Required").is_null()
             ? fields.text("Name") == "builtin/ext-authz"
             : fields.flag("Required"),
         {boost::json::serialize(fields.value("Arguments"))},
         fields.text("ConsulVersion"),
         fields.text("EnvoyVersion")});
  }
}

template <class Defaults>
proxy_settings settings_in_defaults(const Defaults& entry) {
  return {.mode = entry.mode,
          .transparent_proxy = entry.transparent_proxy,
          .mutual_tls_mode = entry.mutual_tls_mode,
          .gateway_mode = entry.mesh_gateway.mode,
          .expose = entry.expose,
          .extensions = entry.extensions};
}

template <class T>
void inherit(T& value, const T& fallback) {
  if (value == T{})
    value = fallback;
}

// The structured bindings make a field without a rule a compile error.

void inherit(model::access_logs_config& logs,
             const model::access_logs_config& from) {
  auto& [enabled, no_listener_logs, type, path, json_format, text_format] =
      logs;
  inherit(enabled, from.enabled);
  inherit(no_listener_logs, from.disable_listener_logs);
  inherit(type, from.type);
  inherit(path, from.path);
  inherit(json_format, from.json_format);
  inherit(text_format, from.text_format);
}

void inherit(proxy_settings& proxy, const proxy_settings& from) {
  auto& [config, mode, transparent_proxy, mutual_tls_mode, gateway_mode, expose,
         access_logs, extensions, rate_limits, upstream_defaults,
         upstream_overrides] = proxy;
  config.inherit(from.config);
  inherit(mode, from.mode);
  inherit(mutual_tls_mode, from.mutual_tls_mode);
  inherit(gateway_mode, from.gateway_mode);
  inherit(access_logs, from.access_logs);
  inherit(rate_limits, from.rate_limits);
  extensions.insert(extensions.begin(), from.extensions.begin(),
                    from.extensions.end());
  upstream_defaults.inherit(from.upstream_defaults);
  if (upstream_overrides.empty())
    upstream_overrides = from.upstream_overrides;

  auto& [outbound_port, dialed_directly] = transparent_proxy;
  if (outbound_port <= 0)
    outbound_port = from.transparent_proxy.outbound_listener_port;
  inherit(dialed_directly, from.transparent_proxy.dialed_directly);

  // The paths of checks, which the agent adds to the registration, do not
  // replace the paths in config entries.
  auto& [checks, paths] = expose;
  inherit(checks, from.expose.checks);
  if (std::ranges::all_of(paths, &model::exposed_path::parsed_from_check))
    paths.insert(paths.end(), from.expose.paths.begin(),
                 from.expose.paths.end());
}

} // namespace

proxy_settings settings_in(const model::service_proxy& proxy) {
  auto extras = proxy.later_json.decode();
  proxy_settings layer{.mode = extras.mode,
                       .transparent_proxy = or_empty(extras.transparent_proxy),
                       .gateway_mode = proxy.mesh_gateway_mode,
                       .expose = proxy.expose_json.decode(),
                       .access_logs = or_empty(extras.access_logs),
                       .extensions = std::move(extras.extensions)};
  set_config(layer, proxy.config_json);
  return layer;
}

proxy_settings settings_in(const model::proxy_defaults& entry) {
  auto layer = settings_in_defaults(entry);
  layer.access_logs = entry.access_logs;
  set_config(layer, entry.config.json);
  return layer;
}

proxy_settings settings_in(const model::service_defaults& entry) {
  config_builder keys;
  keys.field("Protocol", entry.protocol);
  keys.field("MaxInboundConnections", entry.max_inbound_connections);
  keys.field("LocalConnectTimeoutMs", entry.local_connect_timeout_ms);
  keys.field("LocalRequestTimeoutMs", entry.local_request_timeout_ms);
  keys.field("BalanceInboundConnections", entry.balance_inbound_connections);
  keys.field("MaxRequestHeadersKB", entry.max_request_headers_kb);
  auto layer = settings_in_defaults(entry);
  layer.config = settings::owning(std::move(keys.config));
  layer.rate_limits = entry.rate_limits;
  if (entry.upstreams) {
    layer.upstream_defaults =
        upstream_config_of(or_empty(entry.upstreams->defaults));
    layer.upstream_overrides = entry.upstreams->overrides;
  }
  return layer;
}

proxy_settings effective_settings(proxy_settings registered,
                                  const proxy_settings& service,
                                  const proxy_settings& global) {
  inherit(registered, service);
  inherit(registered, global);
  return registered;
}

upstream_options effective_settings(const model::upstream& upstream,
                                    const proxy_settings& proxy) {
  auto config = settings::parse(upstream.config.json);
  auto mode =
      config.part("mesh_gateway").text("mode", upstream.mesh_gateway.mode);
  for (const auto& item :
       elements_of(proxy.config.part("UpstreamConfig").value("Overrides")))
    if (text_of(item, "Name") == upstream.destination_name &&
        text_of(item, "Peer") == upstream.destination_peer)
      config.inherit(settings::owning(item));
  for (const auto& central : proxy.upstream_overrides)
    if (central.name == upstream.destination_name &&
        central.peer == upstream.destination_peer)
      config.inherit(upstream_config_of(central));
  config.inherit(proxy.upstream_defaults);
  inherit(mode, config.part("mesh_gateway").text("mode"));
  return {std::move(config), std::move(mode)};
}

settings limits_config(const model::upstream_limits& limits) {
  return config_builder().build(limits);
}

settings limits_config(const model::ingress_service& service,
                       const model::ingress_defaults& defaults) {
  auto config =
      config_builder{.omits_zeros = true}.build(model::ingress_defaults{
          service.max_connections, service.max_pending_requests,
          service.max_concurrent_requests, service.passive_check});
  config.inherit(config_builder().build(defaults));
  return config;
}

proxy_registration::proxy_registration(model::service service)
    : instance(std::move(service)), own(settings_in(*instance.proxy)),
      upstreams(instance.proxy->upstreams_json.decode()),
      local_socket_path(instance.proxy->later_json.decode().local_socket_path) {
  auto proxy = *instance.proxy;
  const config_reader keys{own.config};
  keys.field("LocalServiceAddress", proxy.local_address);
  keys.field("LocalServicePort", proxy.local_port);
  keys.field("LocalServiceSocketPath", local_socket_path);
  instance.proxy = std::move(proxy);
}

} // namespace praetor::http::xds
