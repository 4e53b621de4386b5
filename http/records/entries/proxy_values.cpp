#include "http/records/entries/proxy_values.hpp"

#include "http/records/entries/config_keys.hpp"
#include "http/records/entries/rules.hpp"
#include "http/scope.hpp"
#include "http/xds/extensions/extension.hpp"
#include "http/xds/format_string.hpp"
#include "http/xds/from_json.hpp"
#include "http/xds/parts.hpp"
#include "http/xds/rate_limits.hpp"
#include "http/xds/read_json.hpp"
#include "http/xds/safeguards.hpp"
#include "http/xds/strict_json.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/query.hpp"

#include <charconv>

namespace praetor::http::entries {
namespace proxy_values {
namespace {

using boost::json::value;
using xds::elements_of;

constexpr std::size_t socket_path_bytes_max = 107;

// Numbers may be written as strings.
std::string number_fault(const value& setting, std::uint64_t max) {
  double number = setting.is_number() ? setting.to_number<double>() : -1;
  if (auto* text = setting.if_string()) {
    std::uint32_t parsed = 0;
    auto [end, failure] = std::from_chars(text->begin(), text->end(), parsed);
    if (end == text->end() && failure == std::errc())
      number = parsed;
  }
  return number >= 0 && number <= static_cast<double>(max)
             ? ""
             : "must be a number from 0 to " + std::to_string(max);
}

std::string choice_fault(std::string_view text,
                         std::initializer_list<std::string_view> choices) {
  if (is_one_of(text, choices))
    return {};
  std::string fault;
  for (auto choice : choices)
    fault.append(fault.empty() ? "must be " : " or ").append(choice);
  return fault;
}

std::string hatch_fault(const std::string& text, const char* type) {
  if (text.empty())
    return "must be a string that contains JSON";
  auto parsed = parse_json(text);
  auto message = parsed ? xds::from_json(type, *parsed) : parsed.failure();
  return message ? "" : message.failure().text;
}

std::string value_fault(const value& setting, config_value type) {
  std::string text(setting.is_string() ? setting.get_string().subview() : "");
  span time{};
  switch (type) {
  case config_value::any:
    return {};
  case config_value::text:
    return setting.is_string() ? "" : "must be a string";
  case config_value::flag:
    return setting.is_bool() ? "" : choice_fault(text, {"true", "false"});
  case config_value::number:
    return number_fault(setting, UINT32_MAX);
  case config_value::percent:
    return number_fault(setting, xds::percent_max);
  case config_value::port:
    return number_fault(setting, UINT16_MAX);
  case config_value::header_size:
    return number_fault(setting, xds::request_headers_kb_max);
  case config_value::duration:
    return read_duration(setting, time) && time >= span{}
               ? ""
               : "must be a duration such as \"5s\", and not negative";
  case config_value::address:
    return xds::bindable_address(text) ? "" : "must be an IP address";
  case config_value::protocol:
    return choice_fault(model::fold(text), {"tcp", "http", "http2", "grpc"});
  case config_value::balance:
    return choice_fault(text, {"exact_balance"});
  case config_value::dns_type:
    return choice_fault(upper_case(text), {"LOGICAL_DNS", "STRICT_DNS"});
  case config_value::listener:
    return hatch_fault(text, "Listener");
  case config_value::cluster:
    return hatch_fault(text, "Cluster");
  case config_value::tracing:
    return hatch_fault(text, "Tracing");
  }
  return {};
}

// The fault names the key in the user's spelling.
std::string key_fault(const value& block, std::string_view key,
                      config_value type) {
  if (!block.is_object())
    return {};
  auto dot = key.find('.');
  for (auto& member : block.get_object()) {
    auto& setting = member.value();
    if (!xds::is_same_key(member.key(), key.substr(0, dot)) ||
        setting.is_null() || setting == "")
      continue;
    std::string name(member.key());
    if (dot == key.npos)
      return prefixed(name + ": ", value_fault(setting, type));
    // Clients that convert HCL send a block as a list with one item.
    auto list = elements_of(setting);
    auto& inner = list.size() == 1 ? list[0] : setting;
    if (!inner.is_object())
      return name + ": must be an object";
    return prefixed(name + ".", key_fault(inner, key.substr(dot + 1), type));
  }
  return {};
}

std::string config_fault(const std::string& json,
                         std::span<const config_key> keys) {
  if (auto config = parse_json(json))
    for (auto& key : keys)
      if (auto fault = key_fault(*config, key.name, key.type); !fault.empty())
        return "Config." + fault;
  return {};
}

// A field that takes the same values as a key of Config.
template <class T>
std::string field_fault(const std::string& field, const T& setting,
                        config_value type) {
  return setting == T{}
             ? ""
             : prefixed(field + ": ", value_fault(value(setting), type));
}

std::string socket_fault(const std::string& field, const std::string& setting) {
  auto path = xds::socket_path(setting);
  return path.size() <= socket_path_bytes_max && path.find('\0') == path.npos
             ? ""
             : field + ": must be a path of at most " +
                   std::to_string(socket_path_bytes_max) + " bytes";
}

std::string gateway_mode_fault(const std::string& mode) {
  return model::is_gateway_mode(mode)
             ? ""
             : "MeshGateway.Mode: must be none, local or remote";
}

std::string exposed_path_fault(const model::exposed_path& path) {
  auto protocol = path.protocol.empty() ? "http" : model::fold(path.protocol);
  return first_fault(
      {field_fault("ListenerPort", path.listener_port, config_value::port),
       field_fault("LocalPathPort", path.local_path_port, config_value::port),
       prefixed("Protocol: ", choice_fault(protocol, {"http", "http2"}))});
}

std::string expose_fault(const model::exposure& expose) {
  return item_fault(expose.paths, "Expose.Paths", ".", exposed_path_fault);
}

std::string access_logs_fault(const model::access_logs_config& logs) {
  if (!is_one_of(logs.type, {"", "stdout", "stderr", "file"}))
    return "Type: must be stdout, stderr or file";
  if ((logs.type == "file") == logs.path.empty())
    return "Path: is required when Type is \"file\", and not allowed otherwise";
  if (logs.json_format.empty())
    return {};
  if (!logs.text_format.empty())
    return "JSONFormat: cannot be combined with TextFormat";
  auto format = parse_json(logs.json_format);
  return format && format->is_object() ? ""
                                       : "JSONFormat: must be a JSON object";
}

std::string tuning_fault(const xds::proxy_settings& proxy) {
  if (auto port = proxy.transparent_proxy.outbound_listener_port;
      port < 0 || port > UINT16_MAX)
    return "TransparentProxy.OutboundListenerPort: must be between 0 and 65535";
  return first_fault(
      {modes_fault(proxy),
       maximum_fault("MaxRequestHeadersKB",
                     proxy.config.number("max_request_headers_kb"),
                     xds::request_headers_kb_max)});
}

std::string registered_upstream_fault(const model::upstream& upstream) {
  bool has_socket = !upstream.local_bind_socket_path.empty();
  if (!has_socket && !upstream.local_bind_socket_mode.empty())
    return "LocalBindSocketMode: requires LocalBindSocketPath";
  return first_fault(
      {field_fault("LocalBindAddress", upstream.local_bind_address,
                   config_value::address),
       field_fault("LocalBindPort", upstream.local_bind_port,
                   config_value::port),
       socket_fault("LocalBindSocketPath", upstream.local_bind_socket_path),
       gateway_mode_fault(upstream.mesh_gateway.mode),
       config_fault(upstream.config.json, upstream_config_keys)});
}

std::string central_upstream_fault(const model::upstream_settings& upstream) {
  auto percent_fault = [](const char* field, auto percent) {
    return field_fault(field, percent.value_or(0), config_value::percent);
  };
  return first_fault(
      {peer_fault("Peer", upstream.peer),
       field_fault("Protocol", upstream.protocol, config_value::protocol),
       field_fault("EnvoyListenerJSON", upstream.envoy_listener_json,
                   config_value::listener),
       field_fault("EnvoyClusterJSON", upstream.envoy_cluster_json,
                   config_value::cluster),
       percentages_fault(upstream.passive_check, percent_fault)});
}

} // namespace
} // namespace proxy_values

std::string modes_fault(const xds::proxy_settings& proxy) {
  if (!is_one_of(proxy.mutual_tls_mode, {"", "strict", "permissive"}))
    return R"(MutualTLSMode: must be "strict" or "permissive")";
  return prefixed("AccessLogs.",
                  proxy_values::access_logs_fault(proxy.access_logs));
}

std::string safeguards_fault(const xds::proxy_settings& proxy) {
  // In a `Config`, no decoder has checked their fields.
  const xds::strict_json untyped(proxy.config.value("EnvoyExtensions"),
                                 "EnvoyExtensions");
  for (const auto& extension : untyped.list()) {
    for (const auto* name : {"Name", "ConsulVersion", "EnvoyVersion"})
      extension[name].text();
    extension["Required"].flag();
    extension["Arguments"];
    extension.reject_unknown_keys();
  }
  if (auto ok = untyped.outcome(); !ok)
    return ok.failure().text;
  if (auto ok = xds::extensions::check_written(proxy.extensions); !ok)
    return ok.failure().text;
  return first_fault(
      {failure_text(xds::read_instance_limits(proxy.rate_limits, {})),
       failure_text(xds::check_extensions(proxy.extensions)),
       failure_text(xds::check_public_listener(proxy.config))});
}

std::string error_in(const model::service_proxy& proxy) {
  auto upstream_error = [](const model::upstream& upstream) -> std::string {
    if (upstream.destination_name == model::any_service)
      return "DestinationName: upstream destination name cannot be a wildcard";
    if (!upstream.local_bind_socket_path.empty() &&
        upstream.local_bind_port > 0)
      return "LocalBindSocketPath: cannot be combined with LocalBindPort";
    if (!is_default_scope(upstream.destination_namespace))
      return "DestinationNamespace: " + std::string(no_namespaces);
    return failure_text(xds::read_socket_mode(upstream.local_bind_socket_mode));
  };
  // Every registration comes here, and few have any settings.
  bool has_settings = !proxy.later_json.empty() || !proxy.config_json.empty();
  return first_fault(
      {has_settings ? safeguards_fault(xds::settings_in(proxy)) : "",
       item_fault(proxy.upstreams_json.decode(), "Upstreams", ".",
                  upstream_error)});
}

std::string warning_in(const model::service_proxy& proxy) {
  using namespace proxy_values;
  auto settings = xds::settings_in(proxy);
  return first_fault(
      {tuning_fault(settings),
       config_fault(proxy.config_json, proxy_config_keys),
       expose_fault(settings.expose),
       xds::log_format_fault(settings.access_logs),
       field_fault("LocalServicePort", proxy.local_port, config_value::port),
       socket_fault("LocalServiceSocketPath",
                    proxy.later_json.decode().local_socket_path),
       gateway_mode_fault(proxy.mesh_gateway_mode),
       item_fault(proxy.upstreams_json.decode(), "Upstreams", ".",
                  registered_upstream_fault)});
}

std::string warning_in(const model::proxy_defaults& defaults) {
  using namespace proxy_values;
  return first_fault({config_fault(defaults.config.json, proxy_config_keys),
                      expose_fault(defaults.expose),
                      xds::log_format_fault(defaults.access_logs),
                      tuning_fault(xds::settings_in(defaults))});
}

std::string proxy_values_fault(const model::service_defaults& defaults) {
  using namespace proxy_values;
  if (!xds::is_server_name(defaults.external_sni))
    return "ExternalSNI: must be a name of at most 255 bytes";
  const auto& upstreams = or_empty(defaults.upstreams);
  if (!or_empty(upstreams.defaults).peer.empty())
    return "UpstreamConfig.Defaults.Peer: is valid only in Overrides";
  return first_fault(
      {field_fault("LocalConnectTimeoutMs", defaults.local_connect_timeout_ms,
                   config_value::number),
       field_fault("LocalRequestTimeoutMs", defaults.local_request_timeout_ms,
                   config_value::number),
       field_fault("MaxInboundConnections", defaults.max_inbound_connections,
                   config_value::number),
       field_fault("MaxRequestHeadersKB",
                   defaults.max_request_headers_kb.value_or(0),
                   config_value::header_size),
       expose_fault(defaults.expose),
       prefixed("UpstreamConfig.Defaults.",
                central_upstream_fault(or_empty(upstreams.defaults))),
       item_fault(upstreams.overrides, "UpstreamConfig.Overrides", ".",
                  central_upstream_fault),
       tuning_fault(xds::settings_in(defaults))});
}

} // namespace praetor::http::entries
