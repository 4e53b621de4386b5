#pragma once

// Diagnoses a proxy from the responses of Envoy's admin API, without I/O.

#include "protocol/base/wall_time.hpp"

#include <boost/json/value.hpp>

#include <map>
#include <string>
#include <vector>

namespace praetor::http::cli {

/// The JSON responses of the admin endpoints with the same names.
struct envoy_admin_state {
  boost::json::value config_dump;
  boost::json::value clusters;
  boost::json::value certs;
  boost::json::value stats;
};

struct envoy_finding {
  std::string message;
  std::string remedy = {}; // empty: the check passed
};

/// Returns the active outbound listeners by the ID of their upstream. That of a
/// transparent proxy is split into one listener for each IP address.
std::multimap<std::string, boost::json::value>
upstream_listeners(const boost::json::value& config_dump);

/// Checks the proxy's certificates and error counters, and follows the upstream
/// from its listener through routes and clusters to the endpoints.
std::vector<envoy_finding> diagnose_upstream(const envoy_admin_state& envoy,
                                             const std::string& upstream_id,
                                             wall_ns now);

} // namespace praetor::http::cli
