#pragma once

// Field numbers and enum values of Envoy's clusters (CDS) and endpoints (EDS).
// The names are those of the .proto files in envoyproxy/data-plane-api.

namespace praetor::http::xds::envoy {

/// envoy.config.cluster.v3.Cluster
namespace cluster {
inline constexpr int name = 1;
inline constexpr int type = 2;
inline constexpr int eds_cluster_config = 3;
inline constexpr int connect_timeout = 4;
inline constexpr int lb_policy = 6;
inline constexpr int circuit_breakers = 10;
inline constexpr int dns_lookup_family = 17;
inline constexpr int outlier_detection = 19;
inline constexpr int ring_hash_lb_config = 23;
inline constexpr int transport_socket = 24;
inline constexpr int common_lb_config = 27;
inline constexpr int load_assignment = 33;
inline constexpr int typed_extension_protocol_options = 36;
inline constexpr int least_request_lb_config = 37;
} // namespace cluster

/// Enum envoy.config.cluster.v3.Cluster.DiscoveryType
namespace discovery_type {
inline constexpr unsigned strict_dns = 1;
inline constexpr unsigned logical_dns = 2;
inline constexpr unsigned eds = 3;
inline constexpr unsigned static_ = 0;
} // namespace discovery_type

/// Enum envoy.config.cluster.v3.Cluster.LbPolicy
namespace lb_policy {
inline constexpr unsigned least_request = 1;
inline constexpr unsigned ring_hash = 2;
inline constexpr unsigned random = 3;
inline constexpr unsigned maglev = 5;
} // namespace lb_policy

/// Enum envoy.config.cluster.v3.Cluster.DnsLookupFamily
namespace dns_lookup_family {
inline constexpr unsigned v4_preferred = 3;
} // namespace dns_lookup_family

/// envoy.config.cluster.v3.Cluster.EdsClusterConfig
namespace eds_cluster_config {
inline constexpr int eds_config = 1;
} // namespace eds_cluster_config

/// envoy.config.cluster.v3.Cluster.CommonLbConfig
namespace common_lb_config {
inline constexpr int healthy_panic_threshold = 1;
} // namespace common_lb_config

/// envoy.config.cluster.v3.Cluster.LeastRequestLbConfig
namespace least_request_lb_config {
inline constexpr int choice_count = 1;
} // namespace least_request_lb_config

/// envoy.config.cluster.v3.Cluster.RingHashLbConfig
namespace ring_hash_lb_config {
inline constexpr int minimum_ring_size = 1;
inline constexpr int maximum_ring_size = 4;
} // namespace ring_hash_lb_config

/// envoy.config.cluster.v3.OutlierDetection
namespace outlier_detection {
inline constexpr int consecutive_5xx = 1;
inline constexpr int interval = 2;
inline constexpr int base_ejection_time = 3;
inline constexpr int max_ejection_percent = 4;
inline constexpr int enforcing_consecutive_5xx = 5;
inline constexpr int consecutive_gateway_failure = 10;
inline constexpr int enforcing_consecutive_gateway_failure = 11;
inline constexpr int always_eject_one_host = 25;
} // namespace outlier_detection

/// envoy.config.cluster.v3.CircuitBreakers
namespace circuit_breakers {
inline constexpr int thresholds = 1;
} // namespace circuit_breakers

/// envoy.config.cluster.v3.CircuitBreakers.Thresholds
namespace thresholds {
inline constexpr int max_connections = 2;
inline constexpr int max_pending_requests = 3;
inline constexpr int max_requests = 4;
} // namespace thresholds

/// envoy.extensions.upstreams.http.v3.HttpProtocolOptions
namespace upstream_http_options {
inline constexpr int explicit_http_config = 3;
} // namespace upstream_http_options

/// envoy.extensions.upstreams.http.v3.HttpProtocolOptions.ExplicitHttpConfig
namespace explicit_http_config {
inline constexpr int http2_protocol_options = 2;
} // namespace explicit_http_config

/// envoy.config.endpoint.v3.ClusterLoadAssignment
namespace cluster_load_assignment {
inline constexpr int cluster_name = 1;
inline constexpr int endpoints = 2;
inline constexpr int policy = 4;
} // namespace cluster_load_assignment

/// envoy.config.endpoint.v3.ClusterLoadAssignment.Policy
namespace load_assignment_policy {
inline constexpr int overprovisioning_factor = 3;
} // namespace load_assignment_policy

/// envoy.config.endpoint.v3.LocalityLbEndpoints
namespace locality_lb_endpoints {
inline constexpr int locality = 1;
inline constexpr int lb_endpoints = 2;
inline constexpr int load_balancing_weight = 3;
inline constexpr int priority = 5;
} // namespace locality_lb_endpoints

/// envoy.config.endpoint.v3.LbEndpoint
namespace lb_endpoint {
inline constexpr int endpoint = 1;
inline constexpr int health_status = 2;
inline constexpr int load_balancing_weight = 4;
} // namespace lb_endpoint

/// envoy.config.endpoint.v3.Endpoint
namespace endpoint {
inline constexpr int address = 1;
} // namespace endpoint

} // namespace praetor::http::xds::envoy
