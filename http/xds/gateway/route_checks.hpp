#pragma once

// Checks the routes of API gateways when they are written, and again when a
// gateway is planned, because stored routes may be invalid.

#include "protocol/base/result.hpp"
#include "protocol/model/mesh/entries/api_gateway.hpp"

namespace praetor::http::xds {

/// Fails if an http-route has a value that Envoy would reject, or requires a
/// JWT. The error begins with the path of the field.
status check_http_route(const model::http_route& route);

} // namespace praetor::http::xds
