#pragma once

// Parses JSON for API clients. Errors include the line and column.

#include "protocol/base/result.hpp"

#include <boost/json/value.hpp>

namespace praetor::http::client {

/// The value, or what is wrong with the text.
result<boost::json::value> parse_json(std::string_view text);

} // namespace praetor::http::client
