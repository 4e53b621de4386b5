#pragma once

// Formats parsed JSON as Go's encoding/json does, which escapes <, > and &.
// Members stay in their original order.

#include <boost/json/value.hpp>

#include <string>
#include <string_view>

namespace praetor::http {

/// Like Go's MarshalIndent: empty arrays and objects stay on one line.
std::string indented(const boost::json::value& value, std::string_view indent);

/// Like Go's Marshal: one line without spaces.
std::string compact(const boost::json::value& value);

} // namespace praetor::http
