#pragma once

// Parts of the proxies that choose a destination by the TLS server name.

#include "http/xds/plan.hpp"

namespace praetor::http::xds {

/// The filter chain as a field of a listener.
protobuf::message for_server_name(const std::string& name,
                                  protobuf::message chain);

/// A resolver's ConnectTimeout overrides the gateway's connect_timeout_ms. The
/// limits are the UpstreamConfig.Defaults of the gateway's service-defaults.
cluster gateway_cluster(plan& to, const std::string& name,
                        const instances& places,
                        const model::service_resolver& resolver = {});
/// Omits hash-based balancing, because the gateway cannot read the requests.
cluster passthrough_gateway_cluster(plan& to, const std::string& name,
                                    const instances& places,
                                    const model::service_resolver& resolver);

/// The cluster fields for connections that leave the datacenter or the mesh.
protobuf::message remote_keepalive(const plan& to);

} // namespace praetor::http::xds
