#pragma once

// Where requests go: the parts of config.route.v3.RouteConfiguration.

#include "http/xds/mesh.hpp"
#include "protocol/base/protobuf.hpp"

namespace praetor::http::xds {

// The first two are the routes of a virtual host.

/// To an upstream, as its discovery chain and the entries behind it say.
protobuf::message upstream_routes(mesh& all, const chain& by,
                                  std::string_view protocol);
protobuf::message one_route(const request_pattern& what,
                            const protobuf::message& action);

/// The routes of `upstream_routes`, each with its config.route.v3.Route.
std::vector<std::pair<route, protobuf::message>>
chain_routes(mesh& all, const chain& by, std::string_view protocol);
/// config.route.v3.RouteMatch.
protobuf::message request_match(request_pattern pattern);
/// Adds the RequestHeaders and ResponseHeaders of `how` to a route.
void change_route_headers(protobuf::message& route, const settings& how);

/// A route configuration's field with one virtual host. `how` may change the
/// headers of all its requests and responses.
protobuf::message virtual_host(const std::string& name,
                               const std::vector<std::string>& domains,
                               protobuf::message routes,
                               const settings& how = {});

/// Without a time, Envoy's 15 seconds hold, but not for streams of gRPC; 0 is
/// no limit.
void add_timeout(protobuf::message& action, std::string_view protocol,
                 std::optional<std::uint64_t> timeout_ms);
/// What a `LoadBalancer` hashes to choose an instance.
void add_hash_policies(protobuf::message& action, const settings& balancer);

} // namespace praetor::http::xds
