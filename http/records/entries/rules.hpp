#pragma once

// Consul's Normalize and Validate rules for config entries, beyond those of
// `model::check_entry`. They apply before an entry is proposed, and never to
// stored entries. Errors are worded as in Consul.

#include "protocol/model/mesh/config_entry.hpp"
#include "protocol/model/peering/peering.hpp"

#include <algorithm>
#include <span>

namespace praetor::http::entries {

/// Fills in defaults and unifies spellings. Includes `model::normalize`.
void normalize_input(model::config_entry& entry);

/// The first violated rule that rejects a write, or an empty string.
std::string error_in(const model::service_defaults& defaults,
                     const std::string& name);
std::string error_in(const model::proxy_defaults& defaults);
std::string error_in(const model::service_router& router);
std::string error_in(const model::service_splitter& splitter);
std::string error_in(const model::service_resolver& resolver,
                     const std::string& name);
std::string error_in(const model::ingress_gateway& gateway);
std::string error_in(const model::api_gateway& gateway);
std::string error_in(const model::file_system_certificate& paths);
std::string error_in(const model::http_route& route);
std::string error_in(const model::inline_certificate& pem);
std::string error_in(const model::jwt_provider& provider);
std::string error_in(const model::mesh_config& mesh);
std::string error_in(const model::tcp_route& route);

/// The first mistake that a write may have, because Consul accepts it.
std::string warning_in(const model::service_defaults& defaults);
std::string warning_in(const model::proxy_defaults& defaults);
std::string warning_in(const model::service_router& router);
std::string warning_in(const model::service_splitter& splitter);
std::string warning_in(const model::terminating_gateway& gateway);
std::string warning_in(const model::api_gateway& gateway);
std::string warning_in(const model::http_route& route);
std::string warning_in(const model::tcp_route& route);
std::string warning_in(const model::jwt_provider& provider);

// -- shared by the rules ------------------------------------------------------

std::string
passive_check_fault(const std::optional<model::passive_health_check>& check);
std::string limits_fault(const std::optional<model::upstream_limits>& limits);
std::string
locality_fault(const std::optional<model::locality_priority>& priority);
/// Why Envoy would reject these changes to headers.
std::string
headers_fault(const std::optional<model::header_modifiers>& changes);
/// Why the values of these headers would reveal a secret of the proxy.
std::string secret_fault(const model::string_map& headers,
                         bool runs_in_callers);
std::string secret_fault(const std::optional<model::header_modifiers>& request,
                         const std::optional<model::header_modifiers>& response,
                         bool runs_in_callers);

template <class Result>
std::string failure_text(const Result& outcome) {
  return outcome ? "" : outcome.failure().text;
}

inline std::string maximum_fault(const std::string& field,
                                 std::optional<std::uint64_t> value,
                                 std::uint64_t max) {
  return value.value_or(0) <= max
             ? ""
             : field + ": must be at most " + std::to_string(max);
}

inline std::string peer_fault(const std::string& field,
                              const std::string& peer) {
  auto ok = peer.empty() ? status() : model::check_peer_name(peer);
  return ok ? "" : field + ": " + ok.failure().text;
}

inline bool is_one_of(std::string_view text,
                      std::initializer_list<std::string_view> choices) {
  return std::ranges::find(choices, text) != choices.end();
}

inline bool is_http_method(std::string_view method) {
  return is_one_of(method, {"CONNECT", "DELETE", "GET", "HEAD", "OPTIONS",
                            "PATCH", "POST", "PUT", "TRACE"});
}

inline bool is_retry_condition(std::string_view condition) {
  return is_one_of(condition,
                   {"5xx", "cancelled", "connect-failure", "deadline-exceeded",
                    "envoy-ratelimited", "gateway-error", "internal",
                    "refused-stream", "reset", "resource-exhausted",
                    "retriable-4xx", "unavailable"});
}

/// The items of a list that may be absent.
template <class List>
auto items(List& list) {
  using view = decltype(std::span(*list));
  return list ? view(*list) : view();
}

inline std::string first_fault(std::initializer_list<std::string> faults) {
  for (auto& fault : faults)
    if (!fault.empty())
      return fault;
  return {};
}

inline std::string prefixed(const std::string& prefix,
                            const std::string& fault) {
  return fault.empty() ? fault : prefix + fault;
}

/// Applies `rule(field, value)` to the percentages of a passive health check.
template <class Rule>
std::string
percentages_fault(const std::optional<model::passive_health_check>& check,
                  Rule rule) {
  if (!check)
    return {};
  return prefixed(
      "PassiveHealthCheck.",
      first_fault(
          {rule("MaxEjectionPercent", check->max_ejection_percent),
           rule("EnforcingConsecutive5xx", check->enforcing_consecutive_5xx),
           rule("EnforcingConsecutiveGatewayFailure",
                check->enforcing_consecutive_gateway_failure)}));
}

/// The first fault in a list, as "FIELD[INDEX]" + `separator` + fault.
template <class List, class Rule>
std::string item_fault(const List& list, const char* field,
                       const char* separator, Rule rule) {
  for (std::size_t i = 0; i < list.size(); ++i)
    if (std::string fault = rule(list[i]); !fault.empty())
      return prefixed(field + ("[" + std::to_string(i)) + "]" + separator,
                      fault);
  return {};
}

} // namespace praetor::http::entries
