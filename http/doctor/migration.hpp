#pragma once

// Interprets the status of a live migration from Consul.

#include "http/text_layout.hpp"
#include "protocol/doctor/diagnosis.hpp"

#include <boost/json/value.hpp>

namespace praetor::http::doctor {

inline constexpr const char* migration_path = "/v1/operator/migration";

/// The table of `migrate status`.
std::vector<row> migration_rows(const boost::json::value& report);

/// What `doctor` reports about this response of `migration_path`.
std::vector<health::finding>
migration_findings(const boost::json::value& report);

/// Splits a warning, which names each saved file on a line of its own.
std::vector<std::string> printable_lines(std::string_view text);

} // namespace praetor::http::doctor
