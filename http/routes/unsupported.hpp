#pragma once

// The routes of Consul that praetor does not implement.

#include "http/rendered.hpp"

#include <string_view>

namespace praetor::http {

/// The response with status 501 that names the route and the reason, or null if
/// the path belongs to no such route.
rendered_ptr reject_unsupported_route(std::string_view path);

} // namespace praetor::http
