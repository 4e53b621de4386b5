#pragma once

// Checks the routes of API gateways when they are written, and again when a
// gateway is planned, because earlier releases stored them unchecked.

#include "protocol/base/result.hpp"

#include <boost/json/value.hpp>

namespace praetor::http::xds {

/// Fails if an http-route has a value that Envoy would reject, or requires a
/// JWT. The error begins with the path of the field.
status check_http_route(const boost::json::value& route);

} // namespace praetor::http::xds
