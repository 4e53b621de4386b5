#pragma once

// Field numbers of aggregate clusters. The names are those of the .proto files
// in envoyproxy/data-plane-api.

namespace praetor::http::xds::envoy {

/// envoy.config.cluster.v3.Cluster
namespace cluster {
inline constexpr int cluster_type = 38;
} // namespace cluster

/// envoy.config.cluster.v3.Cluster.CustomClusterType
namespace custom_cluster_type {
inline constexpr int name = 1;
inline constexpr int typed_config = 2;
} // namespace custom_cluster_type

/// envoy.extensions.clusters.aggregate.v3.ClusterConfig
namespace aggregate_cluster {
inline constexpr int clusters = 1;
} // namespace aggregate_cluster

} // namespace praetor::http::xds::envoy
