#pragma once

// Most changes in a mesh are changes of instances, and most of these affect
// nothing but one cluster's endpoints. Those are encoded once for all proxies
// that share the response, and no proxy is planned again.

#include "http/xds/configure.hpp"

namespace praetor::http::xds {

/// `current` after a new response to a query that
/// `inquiry::affects_only_endpoints`. Null if the proxy needs a complete plan.
std::shared_ptr<const resource_set>
with_updated_endpoints(const resource_set& current,
                       const endpoint_sources& sources,
                       const std::string& query, const answer& response);

} // namespace praetor::http::xds
