#pragma once

// Field numbers and enum values of Envoy's listeners (LDS), their filters and
// their access logs. The names are those of the .proto files in
// envoyproxy/data-plane-api.

namespace praetor::http::xds::envoy {

/// envoy.config.listener.v3.Listener
namespace listener {
inline constexpr int name = 1;
inline constexpr int address = 2;
inline constexpr int filter_chains = 3;
inline constexpr int listener_filters = 9;
inline constexpr int traffic_direction = 16;
inline constexpr int api_listener = 19;
inline constexpr int connection_balance_config = 20;
inline constexpr int access_log = 22;
inline constexpr int default_filter_chain = 25;
} // namespace listener

/// envoy.config.listener.v3.Listener.ConnectionBalanceConfig
namespace connection_balance_config {
inline constexpr int exact_balance = 1;
} // namespace connection_balance_config

/// envoy.config.listener.v3.ListenerFilter
namespace listener_filter {
inline constexpr int name = 1;
inline constexpr int typed_config = 3;
} // namespace listener_filter

/// envoy.config.listener.v3.ApiListener
namespace api_listener {
inline constexpr int api_listener = 1;
} // namespace api_listener

/// envoy.config.listener.v3.FilterChain
namespace filter_chain {
inline constexpr int filter_chain_match = 1;
inline constexpr int filters = 3;
inline constexpr int transport_socket = 6;
} // namespace filter_chain

/// envoy.config.listener.v3.FilterChainMatch
namespace filter_chain_match {
inline constexpr int source_prefix_ranges = 6;
inline constexpr int server_names = 11;
} // namespace filter_chain_match

/// envoy.config.listener.v3.Filter
namespace filter {
inline constexpr int name = 1;
inline constexpr int typed_config = 4;
} // namespace filter

/// envoy.extensions.filters.network.http_connection_manager.v3.
/// HttpConnectionManager
namespace http_connection_manager {
inline constexpr int stat_prefix = 2;
inline constexpr int rds = 3;
inline constexpr int route_config = 4;
inline constexpr int http_filters = 5;
inline constexpr int tracing = 7;
inline constexpr int access_log = 13;
inline constexpr int forward_client_cert_details = 16;
inline constexpr int set_current_client_cert_details = 17;
inline constexpr int upgrade_configs = 23;
inline constexpr int max_request_headers_kb = 29;
inline constexpr int normalize_path = 30;
inline constexpr int merge_slashes = 33;
inline constexpr int common_http_protocol_options = 35;
inline constexpr int path_with_escaped_slashes_action = 45;
} // namespace http_connection_manager

/// Enum envoy.extensions.filters.network.http_connection_manager.v3.
/// HttpConnectionManager.ForwardClientCertDetails
namespace forward_client_cert_details {
inline constexpr unsigned forward_only = 1;
inline constexpr unsigned sanitize_set = 3;
} // namespace forward_client_cert_details

/// envoy.extensions.filters.network.http_connection_manager.v3.
/// HttpConnectionManager.SetCurrentClientCertDetails
namespace set_current_client_cert_details {
inline constexpr int uri = 5;
} // namespace set_current_client_cert_details

/// envoy.extensions.filters.network.http_connection_manager.v3.
/// HttpConnectionManager.UpgradeConfig
namespace upgrade_config {
inline constexpr int upgrade_type = 1;
} // namespace upgrade_config

/// envoy.extensions.filters.network.http_connection_manager.v3.
/// HttpConnectionManager.Tracing
namespace tracing {
inline constexpr int random_sampling = 4;
} // namespace tracing

/// envoy.extensions.filters.network.http_connection_manager.v3.Rds
namespace rds {
inline constexpr int config_source = 1;
inline constexpr int route_config_name = 2;
} // namespace rds

/// envoy.extensions.filters.network.http_connection_manager.v3.HttpFilter
namespace http_filter {
inline constexpr int name = 1;
inline constexpr int typed_config = 4;
} // namespace http_filter

/// envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
namespace tcp_proxy {
inline constexpr int stat_prefix = 1;
inline constexpr int cluster = 2;
inline constexpr int access_log = 5;
} // namespace tcp_proxy

/// envoy.extensions.filters.network.connection_limit.v3.ConnectionLimit
namespace connection_limit {
inline constexpr int stat_prefix = 1;
inline constexpr int max_connections = 2;
} // namespace connection_limit

/// envoy.config.accesslog.v3.AccessLog
namespace access_log {
inline constexpr int name = 1;
inline constexpr int filter = 2;
inline constexpr int typed_config = 4;
} // namespace access_log

/// envoy.config.accesslog.v3.AccessLogFilter
namespace access_log_filter {
inline constexpr int response_flag_filter = 9;
} // namespace access_log_filter

/// envoy.config.accesslog.v3.ResponseFlagFilter
namespace response_flag_filter {
inline constexpr int flags = 1;
} // namespace response_flag_filter

/// envoy.extensions.access_loggers.file.v3.FileAccessLog
namespace file_access_log {
inline constexpr int path = 1;
inline constexpr int log_format = 5;
} // namespace file_access_log

/// envoy.extensions.access_loggers.stream.v3.StdoutAccessLog
namespace stdout_access_log {
inline constexpr int log_format = 1;
} // namespace stdout_access_log

/// envoy.extensions.access_loggers.stream.v3.StderrAccessLog
namespace stderr_access_log {
inline constexpr int log_format = 1;
} // namespace stderr_access_log

} // namespace praetor::http::xds::envoy
