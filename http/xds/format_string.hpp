#pragma once

// Envoy's substitution formats, in which access logs and the values of added
// headers are written, and its rules for changes to headers.

#include "http/xds/settings.hpp"

#include <string>
#include <string_view>

namespace praetor::http::xds {

/// Why Envoy would reject the format; empty if it is valid. The arguments of
/// commands are not checked.
std::string format_string_fault(std::string_view format);

/// Checks TextFormat and JSONFormat of AccessLogs. The fault names the field.
std::string log_format_fault(const settings& access_logs);

/// Why Envoy would not add, set or remove this header; empty if it would.
std::string header_change_fault(std::string_view name,
                                std::string_view value = {});

/// Whether the text has a byte that no part of an HTTP header may have.
inline bool has_header_delimiter(std::string_view text) {
  return text.find_first_of(std::string_view("\0\r\n", 3)) != text.npos;
}

} // namespace praetor::http::xds
