#pragma once

// Translates the rules of http-route entries into Envoy's routes.

#include "http/xds/mesh.hpp"
#include "protocol/base/protobuf.hpp"

namespace praetor::http::xds {

/// The routes of a virtual host, most specific first. Among equally specific
/// matches, the earlier rule wins.
protobuf::message
routes_of_rules(mesh& all,
                const std::vector<const model::http_route_rule*>& rules);

} // namespace praetor::http::xds
