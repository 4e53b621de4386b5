#pragma once

namespace praetor::http::doctor {

/// Marks the requests of `doctor`, whose failures are not symptoms.
inline constexpr const char* marker_header = "X-Praetor-Doctor";

/// Its first request. With the marker, a client agent holds it only briefly.
inline constexpr const char* leader_path = "/v1/status/leader";

} // namespace praetor::http::doctor
