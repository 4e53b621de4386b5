#pragma once

// The clusters of a proxyless gRPC client. gRPC is stricter than Envoy: it
// rejects all endpoints of a cluster if one has a host name or occurs twice.

#include "http/xds/mesh.hpp"
#include "http/xds/requests.hpp"

namespace praetor::http::xds {

/// Whether the instance is healthy and has a TCP port.
bool serves_grpc(const instance& endpoint);

/// `targets` are in failover order, and `balancer` is the resolver's
/// `LoadBalancer`. Returns the name that routes have to use.
std::string add_grpc_cluster(resource_set& resources, const std::string& name,
                             const std::vector<const instances*>& targets,
                             const model::load_balancer_config& balancer);

} // namespace praetor::http::xds
