#pragma once

// Field numbers and enum values that only gateways use: external SDS servers,
// TCP keepalive and weighted routes. The names are those of the .proto files in
// envoyproxy/data-plane-api.

namespace praetor::http::xds::envoy {

/// envoy.config.core.v3.ConfigSource
namespace config_source {
inline constexpr int api_config_source = 2;
} // namespace config_source

/// envoy.config.core.v3.ApiConfigSource
namespace api_config_source {
inline constexpr int api_type = 1;
inline constexpr int grpc_services = 4;
inline constexpr int transport_api_version = 8;
} // namespace api_config_source

/// Enum envoy.config.core.v3.ApiConfigSource.ApiType
namespace api_type {
inline constexpr unsigned grpc = 2;
} // namespace api_type

/// envoy.config.core.v3.GrpcService
namespace grpc_service {
inline constexpr int envoy_grpc = 1;
inline constexpr int initial_metadata = 5;
inline constexpr int timeout = 3;
} // namespace grpc_service

/// envoy.config.core.v3.GrpcService.EnvoyGrpc
namespace envoy_grpc {
inline constexpr int cluster_name = 1;
inline constexpr int authority = 2;
} // namespace envoy_grpc

/// envoy.config.cluster.v3.Cluster
namespace cluster {
inline constexpr int upstream_connection_options = 30;
} // namespace cluster

/// envoy.config.cluster.v3.UpstreamConnectionOptions
namespace upstream_connection_options {
inline constexpr int tcp_keepalive = 1;
} // namespace upstream_connection_options

/// envoy.config.core.v3.TcpKeepalive
namespace tcp_keepalive {
inline constexpr int keepalive_probes = 1;
inline constexpr int keepalive_time = 2;
inline constexpr int keepalive_interval = 3;
} // namespace tcp_keepalive

/// envoy.config.route.v3.RouteConfiguration
namespace route_configuration {
inline constexpr int ignore_port_in_host_matching = 14;
} // namespace route_configuration

/// envoy.config.route.v3.RouteMatch
namespace route_match {
inline constexpr int runtime_fraction = 9;
} // namespace route_match

/// envoy.config.core.v3.RuntimeFractionalPercent
namespace runtime_fractional_percent {
inline constexpr int default_value = 1;
} // namespace runtime_fractional_percent

/// envoy.type.v3.FractionalPercent
namespace fractional_percent {
inline constexpr int numerator = 1;
inline constexpr int denominator = 2;
} // namespace fractional_percent

/// Enum envoy.type.v3.FractionalPercent.DenominatorType
namespace denominator_type {
inline constexpr unsigned million = 2;
} // namespace denominator_type

/// Enum envoy.extensions.transport_sockets.tls.v3.SubjectAltNameMatcher.SanType
namespace san_type {
inline constexpr unsigned ip_address = 4;
} // namespace san_type

} // namespace praetor::http::xds::envoy
