#pragma once

// Envoy's substitution formats, in which access logs and the values of added
// headers are written, and its rules for changes to headers.

#include "protocol/model/mesh/entries/proxy.hpp"

#include <string>
#include <string_view>

namespace praetor::http::xds {

/// Envoy's limits on the headers that one route adds, and on the name of a
/// query parameter that it matches.
inline constexpr std::size_t added_headers_max = 1000;
inline constexpr std::size_t matched_name_bytes_max = 1024;

/// Why a format that is sent over the network could reveal the environment of
/// the proxy, which may have its ACL token; empty if it cannot.
std::string environment_fault(std::string_view format);

/// For routers and splitters, which run in the proxies of other teams: the
/// format must not read what their filters have stored either.
std::string caller_state_fault(std::string_view format);

/// Why Envoy would reject the format; empty if it is valid. The arguments of
/// commands are not checked.
std::string format_string_fault(std::string_view format);

/// Checks TextFormat and JSONFormat of AccessLogs. The fault names the field.
std::string log_format_fault(const model::access_logs_config& access_logs);

/// Why Envoy would not or must not change this header; empty if it may.
std::string header_change_fault(std::string_view name,
                                std::string_view value = {});

/// Whether the text has a byte that no part of an HTTP header may have.
inline bool has_header_delimiter(std::string_view text) {
  return text.find_first_of(std::string_view("\0\r\n", 3)) != text.npos;
}

} // namespace praetor::http::xds
