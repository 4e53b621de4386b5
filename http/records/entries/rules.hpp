#pragma once

// Consul's Normalize and Validate rules for config entries, beyond those of
// `model::check_entry`. They apply before an entry is proposed, and never to
// stored entries. Errors are worded as in Consul. mesh_checks.cpp decides which
// of them are only warnings.

#include "protocol/model/mesh/config_entry.hpp"
#include "protocol/model/peering/peering.hpp"

#include <algorithm>
#include <span>

namespace praetor::http::entries {

/// Fills in defaults and unifies spellings. Includes `model::normalize`.
void normalize_input(model::config_entry& entry);

/// Each returns the first violated rule, or an empty string. An entry of
/// another kind violates none.
std::string defaults_fault(const model::config_entry& entry);
std::string routing_fault(const model::config_entry& entry);
std::string gateway_fault(const model::config_entry& entry);
std::string gateway_warning(const model::config_entry& entry);
/// Namespaces and secrets in the routes of any kind, and Envoy extensions.
std::string security_fault(const model::config_entry& entry);
std::string jwt_provider_fault(const model::config_entry& entry);

// -- shared by the rules ------------------------------------------------------

std::string
passive_check_fault(const std::optional<model::passive_health_check>& check);
std::string limits_fault(const std::optional<model::upstream_limits>& limits);
/// Why Envoy would reject these changes to headers.
std::string
headers_fault(const std::optional<model::header_modifiers>& changes);
std::string upper_case(std::string text);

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
