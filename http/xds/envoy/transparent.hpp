#pragma once

// Field numbers and enum values for redirected connections. The names are those
// of the .proto files in envoyproxy/data-plane-api.

namespace praetor::http::xds::envoy {

/// envoy.config.listener.v3.Listener
namespace listener {
inline constexpr int continue_on_listener_filters_timeout = 17;
} // namespace listener

/// envoy.config.listener.v3.ListenerFilter
namespace listener_filter {
inline constexpr int filter_disabled = 4;
} // namespace listener_filter

/// envoy.config.listener.v3.ListenerFilterChainMatchPredicate
namespace listener_predicate {
inline constexpr int not_match = 3;
inline constexpr int destination_port_range = 5;
} // namespace listener_predicate

/// envoy.type.v3.Int32Range
namespace int32_range {
inline constexpr int start = 1;
inline constexpr int end = 2;
} // namespace int32_range

/// envoy.config.listener.v3.FilterChainMatch
namespace filter_chain_match {
inline constexpr int prefix_ranges = 3;
inline constexpr int destination_port = 8;
} // namespace filter_chain_match

/// Enum envoy.config.cluster.v3.Cluster.DiscoveryType
namespace discovery_type {
inline constexpr unsigned original_dst = 4;
} // namespace discovery_type

/// Enum envoy.config.cluster.v3.Cluster.LbPolicy
namespace lb_policy {
inline constexpr unsigned cluster_provided = 6;
} // namespace lb_policy

} // namespace praetor::http::xds::envoy
