#pragma once

// Parts of Envoy's configuration that several resources have.

#include "http/xds/proxy.hpp"
#include "protocol/base/protobuf.hpp"

namespace praetor::http::xds {

/// "type.googleapis.com/envoy.extensions.REST".
std::string type_name(std::string_view rest);

/// A filter of a listener or of an HTTP connection; `type` is the rest of its
/// type's name.
protobuf::message filter(const char* name, const char* type,
                         const protobuf::message& config);

/// The name of the HTTP filter that keeps intentions.
inline constexpr const char* access_filter = "envoy.filters.http.rbac";

/// "On the same stream as this": where other resources come from.
protobuf::message same_stream();

/// config.core.v3.Address; an absolute path is that of a socket, which a
/// listener creates with the permissions `socket_mode` unless they are 0.
protobuf::message address_of(const std::string& address, int port,
                             unsigned socket_mode = 0);

/// config.endpoint.v3.ClusterLoadAssignment: where a cluster leads to. Later
/// instances are asked only when all before them are down.
protobuf::message
load_assignment(const std::string& cluster,
                const std::vector<const std::vector<instance>*>& all);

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
