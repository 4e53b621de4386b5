#include "http/xds/extensions/extension.hpp"

#include "http/json/read.hpp"
#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/extensions.hpp"
#include "http/xds/envoy/gateway.hpp"
#include "http/xds/extensions/version_constraint.hpp"
#include "http/xds/format_string.hpp"
#include "http/xds/parts.hpp"
#include "protocol/base/api_version.hpp"

namespace praetor::http::xds::extensions {

using protobuf::message;

namespace {

// Each extension rewrites a proxy's resources whenever these change.
constexpr std::size_t extensions_max = 32;

void read_lua(const strict_json& arguments, extension& into) {
  auto script = message().string(envoy::data_source::inline_string,
                                 arguments["Script"].required().text());
  into.is_inbound = arguments["Listener"].required().choice(
                        {"inbound", "outbound"}) == "inbound";
  into.http_filter =
      filter("envoy.filters.http.lua", "filters.http.lua.v3.Lua",
             message().embed(envoy::lua::default_source_code, script));
}

std::string read_constraint(const strict_json& field) {
  auto constraint = field.text();
  if (auto valid = satisfies({}, constraint); !valid)
    field.reject(valid.failure().text);
  return constraint;
}

extension read_item(const model::envoy_extension& item, const strict_json& at,
                    const std::string& cluster) {
  extension parsed;
  auto& name = parsed.name = at.field("Name", item.name).required().text();
  parsed.is_required = item.required;
  parsed.envoy_constraint =
      read_constraint(at.field("EnvoyVersion", item.envoy_version));
  auto applies = satisfies(
      api_version,
      read_constraint(at.field("ConsulVersion", item.consul_version)));
  parsed.is_for_other_release = applies && !*applies;
  parsed.cluster = cluster;
  auto json = parse_json(item.arguments.json);
  auto arguments = at.json_field("Arguments", json ? *std::move(json)
                                                   : boost::json::value());
  if (name == "builtin/lua")
    read_lua(arguments, parsed);
  else if (name == "builtin/ext-authz")
    read_ext_authz(arguments, parsed);
  else if (name == "builtin/otel-access-logging")
    read_otel_logging(arguments, parsed);
  else if (name == "builtin/property-override")
    read_property_override(arguments, parsed);
  else if (parsed.is_for_other_release)
    return parsed;
  else
    at.field("Name").reject("praetor does not support \"" + name + "\"");
  auto type = arguments["ProxyType"];
  parsed.proxy_kind = name == "builtin/lua"
                          ? type.choice({"connect-proxy", "api-gateway"})
                          : type.choice({"connect-proxy"});
  return parsed;
}

} // namespace

result<extension> read_extension(const model::envoy_extension& item,
                                 const std::string& cluster) {
  const strict_json fields;
  auto parsed = read_item(item, fields, cluster);
  if (auto ok = fields.outcome(); !ok)
    return ok.failure();
  return parsed;
}

status check_written(const std::vector<model::envoy_extension>& list) {
  if (list.size() > extensions_max)
    return bad_input("EnvoyExtensions: must have at most " +
                     std::to_string(extensions_max) + " items");
  const strict_json items;
  for (std::size_t i = 0; i < list.size(); ++i)
    read_item(list[i], items.item("EnvoyExtensions", i), {});
  items.reject_unknown_keys();
  return items.outcome();
}

std::string read_service_name(const strict_json& service) {
  service["Namespace"].choice({"default"});
  service["Partition"].choice({"default"});
  return service["Name"].text();
}

call_target read_call_target(const strict_json& target,
                             const char* local_cluster) {
  call_target parsed;
  parsed.service = read_service_name(target["Service"]);
  parsed.local_cluster = local_cluster;
  parsed.timeout_ms = target["Timeout"].milliseconds();
  auto uri = target["URI"].text();
  if (uri.empty() == parsed.service.empty())
    target.reject("exactly one of Service or URI must be set");
  if (uri.empty())
    return parsed;
  if (uri.starts_with("https://"))
    target["URI"].reject("TLS is not supported; use Service");
  if (auto scheme = uri.find("://"); scheme != uri.npos)
    uri.erase(0, scheme + 3);
  parsed.address = parse_callout_address(uri).value_or(callout_address());
  if (auto& host = parsed.address.host;
      host != "localhost" && host != "127.0.0.1" && host != "::1")
    target["URI"].reject(
        "must be HOST:PORT with the host localhost, 127.0.0.1 or ::1");
  return parsed;
}

message read_header_values(const strict_json& headers, int number) {
  message field;
  for (auto& header : headers.list()) {
    auto key = header["Key"].required().header_text();
    auto value = header["Value"].header_text();
    if (auto fault = header_change_fault(key, value); !fault.empty())
      header.reject(fault);
    field.embed(number, message()
                            .string(envoy::header_value::key, key)
                            .string(envoy::header_value::value, value));
  }
  return field;
}

message read_grpc_service(const strict_json& service, const char* local_cluster,
                          extension& into) {
  auto& target =
      into.target.emplace(read_call_target(service["Target"], local_cluster));
  target.is_grpc = true;
  auto config = read_header_values(service["InitialMetadata"],
                                   envoy::grpc_service::initial_metadata);
  if (target.timeout_ms > 0)
    config.duration_ms(envoy::grpc_service::timeout, target.timeout_ms);
  return config.embed(envoy::grpc_service::envoy_grpc,
                      message()
                          .string(envoy::envoy_grpc::cluster_name, into.cluster)
                          .string(envoy::envoy_grpc::authority,
                                  service["Authority"].header_text()));
}

} // namespace praetor::http::xds::extensions
