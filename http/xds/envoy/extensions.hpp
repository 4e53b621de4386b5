#pragma once

// Field numbers of Envoy's optional filters, and of their calls to other
// servers. The names are those of the .proto files in
// envoyproxy/data-plane-api.

namespace praetor::http::xds::envoy {

/// google.protobuf.Any
namespace packed_any {
inline constexpr int type_url = 1;
inline constexpr int value = 2;
} // namespace packed_any

/// envoy.config.core.v3.BuildVersion
namespace build_version {
inline constexpr int version = 1;
} // namespace build_version

/// envoy.type.v3.SemanticVersion
namespace semantic_version {
inline constexpr int major_number = 1;
inline constexpr int minor_number = 2;
inline constexpr int patch = 3;
} // namespace semantic_version

/// envoy.config.core.v3.HttpUri
namespace http_uri {
inline constexpr int uri = 1;
inline constexpr int cluster = 2;
inline constexpr int timeout = 3;
} // namespace http_uri

/// envoy.config.core.v3.BackoffStrategy
namespace backoff_strategy {
inline constexpr int base_interval = 1;
inline constexpr int max_interval = 2;
} // namespace backoff_strategy

/// envoy.config.core.v3.RetryPolicy
namespace core_retry_policy {
inline constexpr int retry_back_off = 1;
inline constexpr int num_retries = 2;
} // namespace core_retry_policy

/// envoy.extensions.filters.http.lua.v3.Lua
namespace lua {
inline constexpr int default_source_code = 3;
} // namespace lua

/// envoy.extensions.filters.http.ext_authz.v3.ExtAuthz
namespace http_authz {
inline constexpr int grpc_service = 1;
inline constexpr int failure_mode_allow = 2;
inline constexpr int http_service = 3;
inline constexpr int with_request_body = 5;
inline constexpr int clear_route_cache = 6;
inline constexpr int status_on_error = 7;
inline constexpr int metadata_context_namespaces = 8;
inline constexpr int include_peer_certificate = 10;
inline constexpr int stat_prefix = 13;
inline constexpr int bootstrap_metadata_labels_key = 15;
inline constexpr int allowed_headers = 17;
} // namespace http_authz

/// envoy.extensions.filters.http.ext_authz.v3.HttpService
namespace authz_http_service {
inline constexpr int server_uri = 1;
inline constexpr int path_prefix = 2;
inline constexpr int authorization_request = 7;
inline constexpr int authorization_response = 8;
} // namespace authz_http_service

/// envoy.extensions.filters.http.ext_authz.v3.AuthorizationRequest
namespace authz_request {
inline constexpr int headers_to_add = 2;
} // namespace authz_request

/// envoy.extensions.filters.http.ext_authz.v3.AuthorizationResponse
namespace authz_response {
inline constexpr int allowed_upstream_headers = 1;
inline constexpr int allowed_client_headers = 2;
inline constexpr int allowed_upstream_headers_to_append = 3;
inline constexpr int allowed_client_headers_on_success = 4;
inline constexpr int dynamic_metadata_from_headers = 5;
} // namespace authz_response

/// envoy.extensions.filters.http.ext_authz.v3.BufferSettings
namespace authz_buffer {
inline constexpr int max_request_bytes = 1;
inline constexpr int allow_partial_message = 2;
inline constexpr int pack_as_bytes = 3;
} // namespace authz_buffer

/// envoy.extensions.filters.network.ext_authz.v3.ExtAuthz
namespace network_authz {
inline constexpr int stat_prefix = 1;
inline constexpr int grpc_service = 2;
inline constexpr int failure_mode_allow = 3;
inline constexpr int include_peer_certificate = 4;
inline constexpr int bootstrap_metadata_labels_key = 7;
} // namespace network_authz

/// envoy.type.v3.HttpStatus
namespace http_status {
inline constexpr int code = 1;
} // namespace http_status

/// envoy.type.matcher.v3.ListStringMatcher
namespace list_string_matcher {
inline constexpr int patterns = 1;
} // namespace list_string_matcher

/// envoy.extensions.filters.http.header_to_metadata.v3.Config
namespace header_to_metadata {
inline constexpr int request_rules = 1;
} // namespace header_to_metadata

/// envoy.extensions.filters.http.header_to_metadata.v3.Config.Rule
namespace metadata_rule {
inline constexpr int header = 1;
inline constexpr int on_header_present = 2;
} // namespace metadata_rule

/// envoy.extensions.filters.http.header_to_metadata.v3.Config.KeyValuePair
namespace metadata_pair {
inline constexpr int metadata_namespace = 1;
inline constexpr int key = 2;
inline constexpr int regex_value_rewrite = 6;
} // namespace metadata_pair

/// envoy.extensions.access_loggers.open_telemetry.v3.
/// OpenTelemetryAccessLogConfig
namespace otel_access_log {
inline constexpr int common_config = 1;
inline constexpr int body = 2;
inline constexpr int attributes = 3;
inline constexpr int resource_attributes = 4;
} // namespace otel_access_log

/// envoy.extensions.access_loggers.grpc.v3.CommonGrpcAccessLogConfig
namespace grpc_access_log {
inline constexpr int log_name = 1;
inline constexpr int grpc_service = 2;
inline constexpr int buffer_flush_interval = 3;
inline constexpr int buffer_size_bytes = 4;
inline constexpr int filter_state_objects_to_log = 5;
inline constexpr int grpc_stream_retry_policy = 7;
} // namespace grpc_access_log

/// opentelemetry.proto.common.v1.AnyValue
namespace otel_value {
inline constexpr int string_value = 1;
} // namespace otel_value

/// opentelemetry.proto.common.v1.KeyValue
namespace otel_key_value {
inline constexpr int key = 1;
inline constexpr int value = 2;
} // namespace otel_key_value

/// opentelemetry.proto.common.v1.KeyValueList
namespace otel_key_values {
inline constexpr int values = 1;
} // namespace otel_key_values

/// envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit
namespace local_rate_limit {
inline constexpr int stat_prefix = 1;
inline constexpr int token_bucket = 3;
inline constexpr int filter_enabled = 4;
inline constexpr int filter_enforced = 5;
} // namespace local_rate_limit

/// envoy.type.v3.TokenBucket
namespace token_bucket {
inline constexpr int max_tokens = 1;
inline constexpr int tokens_per_fill = 2;
inline constexpr int fill_interval = 3;
} // namespace token_bucket

/// envoy.extensions.filters.http.grpc_stats.v3.FilterConfig
namespace grpc_stats {
inline constexpr int stats_for_all_methods = 3;
} // namespace grpc_stats

} // namespace praetor::http::xds::envoy
