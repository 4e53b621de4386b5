#pragma once

// X-Praetor-Warning, which tells a client what is wrong with an accepted
// request.

#include "http/rendered.hpp"

#include <string>
#include <vector>

namespace praetor::http {

/// Returns the response with as many of the warnings as a reverse proxy
/// accepts.
rendered_ptr with_warnings(const rendered_ptr& response,
                           const std::vector<std::string>& warnings);

/// The warnings in a value of the header.
std::vector<std::string> split_warnings(const std::string& value);

} // namespace praetor::http
