#pragma once

// Identifies a read by what the router has parsed, so that unknown parameters
// and other spellings of a request have the same key. A key does not include
// the `read_options`, and is never a prefix of another one.

#include "http/read_action.hpp"
#include "http/rendered.hpp"

namespace praetor::actors {

std::string query_key(const http::read_action& read);
std::string query_key(const http::query_action& execution);

} // namespace praetor::actors
