#pragma once

// Field numbers of the requests and responses of the xDS protocol. The names
// are those of the .proto files in envoyproxy/data-plane-api.

namespace praetor::http::xds::envoy {

/// envoy.service.discovery.v3.DiscoveryRequest
namespace discovery_request {
inline constexpr int node = 2;
inline constexpr int resource_names = 3;
inline constexpr int type_url = 4;
inline constexpr int response_nonce = 5;
inline constexpr int error_detail = 6;
} // namespace discovery_request

/// envoy.service.discovery.v3.DiscoveryResponse
namespace discovery_response {
inline constexpr int version_info = 1;
inline constexpr int resources = 2;
inline constexpr int type_url = 4;
inline constexpr int nonce = 5;
} // namespace discovery_response

/// envoy.service.discovery.v3.DeltaDiscoveryRequest
namespace delta_discovery_request {
inline constexpr int node = 1;
inline constexpr int type_url = 2;
inline constexpr int resource_names_subscribe = 3;
inline constexpr int resource_names_unsubscribe = 4;
inline constexpr int initial_resource_versions = 5;
inline constexpr int response_nonce = 6;
inline constexpr int error_detail = 7;
} // namespace delta_discovery_request

/// envoy.service.discovery.v3.DeltaDiscoveryResponse
namespace delta_discovery_response {
inline constexpr int resources = 2;
inline constexpr int type_url = 4;
inline constexpr int nonce = 5;
inline constexpr int removed_resources = 6;
} // namespace delta_discovery_response

/// envoy.service.discovery.v3.Resource
namespace resource {
inline constexpr int version = 1;
inline constexpr int resource = 2;
inline constexpr int name = 3;
} // namespace resource

/// google.rpc.Status
namespace rpc_status {
inline constexpr int message = 2;
} // namespace rpc_status

} // namespace praetor::http::xds::envoy
