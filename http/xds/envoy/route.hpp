#pragma once

// Field numbers of Envoy's route configurations (RDS). The names are those of
// the .proto files in envoyproxy/data-plane-api.

namespace praetor::http::xds::envoy {

/// envoy.config.route.v3.RouteConfiguration
namespace route_configuration {
inline constexpr int name = 1;
inline constexpr int virtual_hosts = 2;
inline constexpr int validate_clusters = 7;
} // namespace route_configuration

/// envoy.config.route.v3.VirtualHost
namespace virtual_host {
inline constexpr int name = 1;
inline constexpr int domains = 2;
inline constexpr int routes = 3;
inline constexpr int request_headers_to_add = 7;
inline constexpr int response_headers_to_add = 10;
inline constexpr int response_headers_to_remove = 11;
inline constexpr int request_headers_to_remove = 13;
inline constexpr int typed_per_filter_config = 15;
} // namespace virtual_host

/// envoy.config.route.v3.Route
namespace route {
inline constexpr int match = 1;
inline constexpr int route = 2;
inline constexpr int direct_response = 7;
inline constexpr int request_headers_to_add = 9;
inline constexpr int response_headers_to_add = 10;
inline constexpr int response_headers_to_remove = 11;
inline constexpr int request_headers_to_remove = 12;
inline constexpr int typed_per_filter_config = 13;
} // namespace route

/// envoy.config.route.v3.RouteMatch
namespace route_match {
inline constexpr int prefix = 1;
inline constexpr int path = 2;
inline constexpr int case_sensitive = 4;
inline constexpr int headers = 6;
inline constexpr int query_parameters = 7;
inline constexpr int safe_regex = 10;
} // namespace route_match

/// envoy.config.route.v3.HeaderMatcher
namespace header_matcher {
inline constexpr int name = 1;
inline constexpr int present_match = 7;
inline constexpr int invert_match = 8;
inline constexpr int string_match = 13;
} // namespace header_matcher

/// envoy.config.route.v3.QueryParameterMatcher
namespace query_parameter_matcher {
inline constexpr int name = 1;
inline constexpr int string_match = 5;
inline constexpr int present_match = 6;
} // namespace query_parameter_matcher

/// envoy.config.route.v3.RouteAction
namespace route_action {
inline constexpr int cluster = 1;
inline constexpr int weighted_clusters = 3;
inline constexpr int prefix_rewrite = 5;
inline constexpr int auto_host_rewrite = 7;
inline constexpr int timeout = 8;
inline constexpr int retry_policy = 9;
inline constexpr int hash_policy = 15;
inline constexpr int idle_timeout = 24;
inline constexpr int regex_rewrite = 32;
} // namespace route_action

/// envoy.type.matcher.v3.RegexMatchAndSubstitute
namespace regex_substitution {
inline constexpr int pattern = 1;
inline constexpr int substitution = 2;
} // namespace regex_substitution

/// envoy.config.route.v3.RouteAction.HashPolicy
namespace hash_policy {
inline constexpr int header = 1;
inline constexpr int cookie = 2;
inline constexpr int connection_properties = 3;
inline constexpr int terminal = 4;
inline constexpr int query_parameter = 5;
} // namespace hash_policy

/// envoy.config.route.v3.RouteAction.HashPolicy.Header
namespace header_hash {
inline constexpr int header_name = 1;
} // namespace header_hash

/// envoy.config.route.v3.RouteAction.HashPolicy.Cookie
namespace cookie_hash {
inline constexpr int name = 1;
inline constexpr int ttl = 2;
inline constexpr int path = 3;
} // namespace cookie_hash

/// envoy.config.route.v3.RouteAction.HashPolicy.QueryParameter
namespace query_parameter_hash {
inline constexpr int name = 1;
} // namespace query_parameter_hash

/// envoy.config.route.v3.RouteAction.HashPolicy.ConnectionProperties
namespace connection_hash {
inline constexpr int source_ip = 1;
} // namespace connection_hash

/// envoy.config.route.v3.DirectResponseAction
namespace direct_response_action {
inline constexpr int status = 1;
} // namespace direct_response_action

/// envoy.config.route.v3.RetryPolicy
namespace retry_policy {
inline constexpr int retry_on = 1;
inline constexpr int num_retries = 2;
inline constexpr int retriable_status_codes = 7;
} // namespace retry_policy

/// envoy.config.route.v3.WeightedCluster
namespace weighted_cluster {
inline constexpr int clusters = 1;
} // namespace weighted_cluster

/// envoy.config.route.v3.WeightedCluster.ClusterWeight
namespace cluster_weight {
inline constexpr int name = 1;
inline constexpr int weight = 2;
inline constexpr int request_headers_to_add = 4;
inline constexpr int response_headers_to_add = 5;
inline constexpr int response_headers_to_remove = 6;
inline constexpr int request_headers_to_remove = 9;
} // namespace cluster_weight

} // namespace praetor::http::xds::envoy
