#pragma once

// Field numbers and enum values of the messages that several of Envoy's
// resources share: addresses, data sources, headers and matchers. The names are
// those of the .proto files in envoyproxy/data-plane-api.

namespace praetor::http::xds::envoy {

/// envoy.config.core.v3.Address
namespace address {
inline constexpr int socket_address = 1;
inline constexpr int pipe = 2;
} // namespace address

/// envoy.config.core.v3.Pipe
namespace pipe {
inline constexpr int path = 1;
inline constexpr int mode = 2;
} // namespace pipe

/// envoy.config.core.v3.SocketAddress
namespace socket_address {
inline constexpr int address = 2;
inline constexpr int port_value = 3;
} // namespace socket_address

/// envoy.config.core.v3.CidrRange
namespace cidr_range {
inline constexpr int address_prefix = 1;
inline constexpr int prefix_len = 2;
} // namespace cidr_range

/// envoy.config.core.v3.ConfigSource
namespace config_source {
inline constexpr int ads = 3;
inline constexpr int initial_fetch_timeout = 4;
inline constexpr int resource_api_version = 6;
} // namespace config_source

/// Enum envoy.config.core.v3.ApiVersion
namespace api_version {
inline constexpr unsigned v3 = 2;
} // namespace api_version

/// envoy.config.core.v3.DataSource
namespace data_source {
inline constexpr int filename = 1;
inline constexpr int inline_string = 3;
inline constexpr int environment_variable = 4;
inline constexpr int inline_bytes = 2;
} // namespace data_source

/// Enum envoy.config.core.v3.HealthStatus
namespace health_status {
inline constexpr unsigned healthy = 1;
inline constexpr unsigned unhealthy = 2;
inline constexpr unsigned degraded = 5;
} // namespace health_status

/// envoy.config.core.v3.HeaderValue
namespace header_value {
inline constexpr int key = 1;
inline constexpr int value = 2;
} // namespace header_value

/// envoy.config.core.v3.HeaderValueOption
namespace header_value_option {
inline constexpr int header = 1;
inline constexpr int append_action = 3;
} // namespace header_value_option

/// Enum envoy.config.core.v3.HeaderValueOption.HeaderAppendAction
namespace header_append_action {
inline constexpr unsigned append_if_exists_or_add = 0;
inline constexpr unsigned overwrite_if_exists_or_add = 2;
} // namespace header_append_action

/// envoy.config.core.v3.TransportSocket
namespace transport_socket {
inline constexpr int name = 1;
inline constexpr int typed_config = 3;
} // namespace transport_socket

/// envoy.config.core.v3.SubstitutionFormatString
namespace substitution_format_string {
inline constexpr int json_format = 2;
inline constexpr int text_format_source = 5;
} // namespace substitution_format_string

/// envoy.config.core.v3.HttpProtocolOptions
namespace http_protocol_options {
inline constexpr int headers_with_underscores_action = 5;
} // namespace http_protocol_options

/// envoy.config.core.v3.Node
namespace node {
inline constexpr int id = 1;
inline constexpr int cluster = 2;
inline constexpr int metadata = 3;
inline constexpr int user_agent_build_version = 8;
} // namespace node

/// envoy.type.matcher.v3.StringMatcher
namespace string_matcher {
inline constexpr int exact = 1;
inline constexpr int prefix = 2;
inline constexpr int suffix = 3;
inline constexpr int safe_regex = 5;
inline constexpr int ignore_case = 6;
inline constexpr int contains = 7;
} // namespace string_matcher

/// envoy.type.matcher.v3.RegexMatcher
namespace regex_matcher {
inline constexpr int regex = 2;
} // namespace regex_matcher

/// envoy.type.matcher.v3.PathMatcher
namespace path_matcher {
inline constexpr int path = 1;
} // namespace path_matcher

} // namespace praetor::http::xds::envoy
