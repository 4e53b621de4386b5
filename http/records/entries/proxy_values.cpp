#include "http/records/entries/proxy_values.hpp"

#include "http/records/encode_mesh.hpp"
#include "http/records/entries/config_keys.hpp"
#include "http/records/entries/rules.hpp"
#include "http/xds/format_string.hpp"
#include "http/xds/from_json.hpp"
#include "http/xds/parts.hpp"
#include "http/xds/read_json.hpp"
#include "http/xds/safeguards.hpp"
#include "protocol/model/query.hpp"

#include <charconv>

namespace praetor::http::entries {
namespace proxy_values {
namespace {

using boost::json::value;
using xds::elements_of;
using xds::text_of;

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

std::string keys_fault(const value& block, std::span<const config_key> keys) {
  for (auto& key : keys)
    if (auto fault = key_fault(block, key.name, key.type); !fault.empty())
      return fault;
  return {};
}

std::string socket_fault(const value& owner, const std::string& field) {
  auto path = xds::socket_path(text_of(owner, field));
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

std::string exposed_path_fault(const value& path) {
  auto protocol = model::fold(xds::settings{&path}.text("Protocol", "http"));
  return first_fault(
      {key_fault(path, "ListenerPort", config_value::port),
       key_fault(path, "LocalPathPort", config_value::port),
       prefixed("Protocol: ", choice_fault(protocol, {"http", "http2"}))});
}

// The fields that registrations and both kinds of defaults have.
std::string shared_fault(const value& config, const value& expose,
                         const value& logs) {
  return first_fault(
      {prefixed("Config.", keys_fault(config, proxy_config_keys)),
       item_fault(elements_of(member_of(expose, "Paths")), "Expose.Paths", ".",
                  exposed_path_fault),
       xds::log_format_fault({&logs})});
}

std::string registered_upstream_fault(const value& upstream) {
  bool has_socket = !text_of(upstream, "LocalBindSocketPath").empty();
  if (text_of(upstream, "DestinationName") == model::any_service)
    return "DestinationName: upstream destination name cannot be a wildcard";
  if (has_socket && xds::number_of(upstream, "LocalBindPort") != 0)
    return "LocalBindSocketPath: cannot be combined with LocalBindPort";
  if (!has_socket && !text_of(upstream, "LocalBindSocketMode").empty())
    return "LocalBindSocketMode: requires LocalBindSocketPath";
  return first_fault(
      {key_fault(upstream, "LocalBindAddress", config_value::address),
       key_fault(upstream, "LocalBindPort", config_value::port),
       socket_fault(upstream, "LocalBindSocketPath"),
       gateway_mode_fault(text_of(member_of(upstream, "MeshGateway"), "Mode")),
       prefixed("Config.", keys_fault(member_of(upstream, "Config"),
                                      upstream_config_keys))});
}

std::string central_upstream_fault(const value& upstream) {
  return first_fault({peer_fault("Peer", text_of(upstream, "Peer")),
                      keys_fault(upstream, upstream_config_keys)});
}

value parsed(const std::string& text) {
  auto json = text.empty() ? result<value>(value()) : parse_json(text);
  return json ? *std::move(json) : value();
}

} // namespace
} // namespace proxy_values

std::string proxy_values_fault(const model::service_proxy& proxy) {
  using namespace proxy_values;
  auto fields = parsed(proxy.later_json.text);
  auto upstreams = parsed(proxy.upstreams_json.text);
  return prefixed("Proxy.",
                  first_fault({shared_fault(parsed(proxy.config_json),
                                            parsed(proxy.expose_json.text),
                                            member_of(fields, "AccessLogs")),
                               prefixed("LocalServicePort: ",
                                        proxy_values::number_fault(
                                            proxy.local_port, UINT16_MAX)),
                               socket_fault(fields, "LocalServiceSocketPath"),
                               gateway_mode_fault(proxy.mesh_gateway_mode),
                               item_fault(elements_of(upstreams), "Upstreams",
                                          ".", registered_upstream_fault)}));
}

std::string proxy_values_fault(const model::config_entry& entry) {
  using namespace proxy_values;
  if (kind_of(entry) != model::entry_kind::service_defaults &&
      kind_of(entry) != model::entry_kind::proxy_defaults)
    return {};
  std::string text;
  json_writer json(text);
  write(json, entry);
  auto fields = parsed(text);
  if (!xds::is_server_name(text_of(fields, "ExternalSNI")))
    return "ExternalSNI: must be a name of at most 255 bytes";
  auto& upstreams = member_of(fields, "UpstreamConfig");
  if (!text_of(member_of(upstreams, "Defaults"), "Peer").empty())
    return "UpstreamConfig.Defaults.Peer: is valid only in Overrides";
  return first_fault(
      {keys_fault(fields, proxy_config_keys),
       shared_fault(member_of(fields, "Config"), member_of(fields, "Expose"),
                    member_of(fields, "AccessLogs")),
       prefixed("UpstreamConfig.Defaults.",
                central_upstream_fault(member_of(upstreams, "Defaults"))),
       item_fault(elements_of(member_of(upstreams, "Overrides")),
                  "UpstreamConfig.Overrides", ".", central_upstream_fault)});
}

} // namespace praetor::http::entries
