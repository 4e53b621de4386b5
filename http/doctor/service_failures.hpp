#pragma once

// The findings about failing services and nodes, as the web UI shows them.

#include "protocol/doctor/diagnosis.hpp"

#include <boost/json/value.hpp>

namespace praetor::http::doctor {

inline constexpr const char* failures_path = "/v1/internal/ui/failures";

std::vector<health::finding> failure_findings(const boost::json::value& report);

} // namespace praetor::http::doctor
