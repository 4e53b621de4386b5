#pragma once

// Parts of Envoy's configuration that several resources have.

#include "http/xds/proxy.hpp"
#include "http/xds/settings.hpp"
#include "protocol/base/protobuf.hpp"

namespace praetor::http::xds {

// Envoy rejects a cluster that exceeds these limits.
inline constexpr std::uint64_t percent_max = 100;
inline constexpr std::uint64_t ring_size_max = 8 << 20;
inline constexpr std::uint64_t choice_count_min = 2;

/// Whether Envoy accepts the text as the server name (SNI) of a cluster.
inline bool is_server_name(std::string_view text) {
  return text.size() <= UINT8_MAX && text.find('\0') == text.npos;
}

/// "type.googleapis.com/envoy.extensions.REST".
std::string type_name(std::string_view rest);

/// A filter of a listener or of an HTTP connection; `type` is the rest of its
/// type's name.
protobuf::message filter(const char* name, const char* type,
                         const protobuf::message& config);

/// The name of the HTTP filter that keeps intentions.
inline constexpr const char* access_filter = "envoy.filters.http.rbac";

/// "On the same stream as this": where other resources come from.
/// The settings of a proxy may limit how long Envoy waits for them.
protobuf::message same_stream(const settings& proxy = {});

/// Marks a relative path, so that it can be told from a host name.
std::string socket_path(const std::string& path);
/// Whether the address is a result of `socket_path`.
bool is_socket_path(std::string_view address);
/// Nothing for a host name other than localhost, which Envoy cannot listen on.
std::optional<std::string> bindable_address(const std::string& address);

/// config.core.v3.Address; a path is that of a socket, which a
/// listener creates with the permissions `socket_mode` unless they are 0.
protobuf::message address_of(const std::string& address, int port,
                             unsigned socket_mode = 0);

/// config.endpoint.v3.ClusterLoadAssignment: where a cluster leads to. Later
/// instances are asked only when all before them are down.
protobuf::message
load_assignment(const std::string& cluster,
                const std::vector<const std::vector<instance>*>& all);
/// The same from concatenated results of `endpoint_field`.
protobuf::message
encoded_assignment(const std::string& cluster,
                   const std::vector<std::string>& priorities);
protobuf::message endpoint_field(const instance& endpoint);

/// The fields of a Cluster that balances by a ring of this size.
protobuf::message ring_hash_fields(const model::ring_hash_config& ring);

/// The text as a regular expression that matches nothing else.
std::string regex_escaped(std::string_view text);

/// type.matcher.v3.StringMatcher.
protobuf::message matcher(const text_pattern& of);
/// type.matcher.v3.RegexMatcher.
protobuf::message regex(const std::string& pattern);
/// config.route.v3.HeaderMatcher.
protobuf::message header_matcher(const field_pattern& of);
/// The same for one of these methods.
protobuf::message method_matcher(const std::vector<std::string>& methods);

} // namespace praetor::http::xds
