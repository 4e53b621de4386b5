#pragma once

// Where requests go: the parts of config.route.v3.RouteConfiguration.

#include "http/xds/mesh.hpp"
#include "protocol/base/protobuf.hpp"

namespace praetor::http::xds {

/// Where several modifiers change one header in the same way, the first
/// decides.
using modifier_list = std::vector<const model::header_modifiers*>;
struct header_changes {
  modifier_list request;
  modifier_list response;
};

struct encoded_route {
  request_pattern match;
  bool rewrites_prefix = false;
  protobuf::message fields; // config.route.v3.Route
};

// The first two are the routes of a virtual host.

/// To an upstream, as its discovery chain and the entries behind it say.
protobuf::message upstream_routes(mesh& all, const chain& by,
                                  std::string_view protocol);
protobuf::message one_route(const request_pattern& what,
                            const protobuf::message& action);

/// The routes of `upstream_routes`.
std::vector<encoded_route> chain_routes(mesh& all, const chain& by,
                                        std::string_view protocol);
/// config.route.v3.RouteMatch.
protobuf::message request_match(request_pattern pattern);
/// The field of a RouteAction that replaces the matched part of the path.
protobuf::message path_rewrite(const text_pattern& path,
                               const std::string& new_prefix);
/// config.route.v3.RetryPolicy.
protobuf::message retry_policy_of(const model::http_retry_filter& retries);
void change_route_headers(protobuf::message& route, const header_changes& how);

/// A route configuration's field with one virtual host. `how` may change the
/// headers of all its requests and responses.
protobuf::message virtual_host(const std::string& name,
                               const std::vector<std::string>& domains,
                               protobuf::message routes,
                               const header_changes& how = {});

/// Without a time, Envoy's 15 seconds hold, but not for streams of gRPC; 0 is
/// no limit.
void add_timeout(protobuf::message& action, std::string_view protocol,
                 std::optional<std::uint64_t> timeout_ms);
/// What a `LoadBalancer` hashes to choose an instance.
void add_hash_policies(protobuf::message& action,
                       const std::vector<model::hash_policy>& policies);

} // namespace praetor::http::xds
