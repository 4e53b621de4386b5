#pragma once

#include "http/auth/jwt.hpp"

namespace praetor::http {

/// Returns why a JWT with these claims is not valid at `now`, or an empty
/// string.
std::string jwt_time_fault(const jwt_settings& by,
                           const boost::json::value& claims, wall_ns now);

} // namespace praetor::http
