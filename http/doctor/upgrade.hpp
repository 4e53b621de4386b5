#pragma once

// Config entries that need attention before or during an upgrade. It uses only
// routes that every release has, so it works before any agent is upgraded.

#include "http/doctor/report.hpp"

#include <boost/json/value.hpp>

namespace praetor::http::doctor {

/// Sends no request unless `members`, the response of /v1/agent/members, has an
/// agent of version 0.1.0.
std::vector<health::finding>
upgrade_findings(const api_reader& api, const boost::json::value& members);

} // namespace praetor::http::doctor
