// The rules for `service-defaults` and `proxy-defaults`.

#include "http/records/entries/proxy_values.hpp"
#include "http/records/entries/rules.hpp"
#include "protocol/model/discovery/floor.hpp"
#include "protocol/model/discovery/rules.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/local_state.hpp"

#include <set>

namespace praetor::http::entries {
namespace {

std::string balance_fault(const char* field, const std::string& balance) {
  return is_one_of(balance, {"", "exact_balance"})
             ? ""
             : "invalid value for " + (field + (": " + balance));
}

std::string upstream_fault(const model::upstream_settings& upstream,
                           bool is_override) {
  if (upstream.name.empty() == is_override)
    return is_override ? "Name is required" : "Name must be empty";
  if (upstream.name == model::any_service)
    return "Wildcard name is not supported";
  return first_fault({passive_check_fault(upstream.passive_check),
                      limits_fault(upstream.limits),
                      balance_fault("balance_outbound_connections",
                                    upstream.balance_outbound_connections)});
}

std::string upstreams_fault(const model::upstream_config& upstreams) {
  for (auto& upstream : upstreams.overrides)
    if (auto fault = upstream_fault(upstream, true); !fault.empty())
      return "error in upstream override for " + upstream.name + ": " + fault;
  if (!upstreams.defaults)
    return {};
  return prefixed("error in upstream defaults: ",
                  upstream_fault(*upstreams.defaults, false));
}

std::string destination_fault(const model::external_destination& destination) {
  if (destination.addresses.empty())
    return "Destination must contain at least one valid address";
  std::set<std::string_view> seen;
  for (auto& address : destination.addresses) {
    if (!seen.insert(address).second)
      return "Duplicate address '" + address + "' is not allowed";
    // Every IP address also has the syntax of a domain name.
    if (!model::is_domain_name(address) || address.find('*') != address.npos)
      return "Destination address '" + address +
             "' is invalid: it must be an IP address or a hostname";
  }
  if (destination.port < 1 || destination.port > UINT16_MAX)
    return "Invalid Port number " + std::to_string(destination.port);
  return {};
}

std::string service_fault(const model::service_defaults& defaults) {
  std::vector<std::string> faults = {balance_fault(
      "balance_inbound_connections", defaults.balance_inbound_connections)};
  if (!is_one_of(defaults.protocol, {"", "tcp"}) &&
      !model::is_http_like(defaults.protocol))
    faults.push_back("invalid value for protocol: " + defaults.protocol);
  if (defaults.upstreams && defaults.destination)
    faults.emplace_back("UpstreamConfig and Destination are mutually exclusive "
                        "for service defaults");
  else if (defaults.upstreams)
    faults.push_back(upstreams_fault(*defaults.upstreams));
  else if (defaults.destination)
    faults.push_back(destination_fault(*defaults.destination));
  std::erase(faults, "");
  return faults.empty() ? "" : model::joined_faults(faults);
}

std::string
extensions_fault(const std::vector<model::envoy_extension>& extensions) {
  return item_fault(
      extensions, "invalid EnvoyExtensions", ": ",
      [](auto& extension) -> std::string {
        if (extension.name.empty())
          return "Name is required";
        if (is_one_of(extension.name,
                      {"builtin/aws/lambda", "builtin/ext-authz", "builtin/lua",
                       "builtin/otel-access-logging",
                       "builtin/property-override", "builtin/wasm"}))
          return {};
        return "name " + model::quoted(extension.name) +
               " is not a built-in extension";
      });
}

} // namespace

std::string
passive_check_fault(const std::optional<model::passive_health_check>& check) {
  if (!check)
    return {};
  if (check->interval.time < span{})
    return "passive health check interval cannot be negative";
  if (check->base_ejection_time.value_or(model::counted_span{}).time < span{})
    return "passive health check base_ejection_time cannot be negative";
  return {};
}

std::string limits_fault(const std::optional<model::upstream_limits>& limits) {
  if (!limits)
    return {};
  if (limits->max_connections.value_or(0) < 0)
    return "max connections cannot be negative";
  if (limits->max_pending_requests.value_or(0) < 0)
    return "max pending requests cannot be negative";
  if (limits->max_concurrent_requests.value_or(0) < 0)
    return "max concurrent requests cannot be negative";
  return {};
}

std::string
locality_fault(const std::optional<model::locality_priority>& priority) {
  return is_one_of(or_empty(priority).mode,
                   {"", "none", model::locality_failover})
             ? ""
             : R"(PrioritizeByLocality.Mode: must be "failover" or "none")";
}

std::string error_in(const model::service_defaults& defaults,
                     const std::string& name) {
  if (name.empty())
    return "Name is required";
  if (name == model::any_service)
    return "service-defaults name must be the name of a service, and not a "
           "wildcard";
  if (defaults.min_healthy_percent < 0 ||
      defaults.min_healthy_percent > model::floor_percent_max)
    return "MinHealthyPercent: must be a number from 0 to 100";
  const auto settings = xds::settings_in(defaults);
  return first_fault({extensions_fault(defaults.extensions),
                      safeguards_fault(settings), service_fault(defaults),
                      modes_fault(settings)});
}

std::string error_in(const model::proxy_defaults& defaults) {
  const auto settings = xds::settings_in(defaults);
  return first_fault({locality_fault(defaults.by_locality),
                      extensions_fault(defaults.extensions),
                      safeguards_fault(settings), modes_fault(settings)});
}

std::string warning_in(const model::service_defaults& defaults) {
  return proxy_values_fault(defaults);
}

} // namespace praetor::http::entries
