#pragma once

// Links that stay valid when a reverse proxy serves the agent below a path
// prefix. The proxy removes the prefix, so the agent usually does not know it.

#include "http/message.hpp"

#include <string>
#include <string_view>

namespace praetor::http {

/// The relative URL, such as "../../", of a directory that contains the
/// request's path. `directory` begins and ends with a slash.
std::string relative_url_of(std::string_view directory, const request& from);

/// The `Location` of a redirect to an absolute, percent-encoded path.
std::string redirect_location(const std::string& path, const request& from);

} // namespace praetor::http
