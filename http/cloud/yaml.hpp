#pragma once

// Reads YAML with libyaml.

#include "protocol/base/result.hpp"

#include <boost/json/value.hpp>

#include <string_view>

namespace praetor::http::cloud {

/// Both limits apply to a document with its aliases expanded.
inline constexpr int yaml_depth_max = 32;
inline constexpr std::size_t yaml_bytes_max = std::size_t{16} << 20;

/// Reads the first document. Scalars other than null, true and false become
/// strings.
result<boost::json::value> parse_yaml(std::string_view text);

} // namespace praetor::http::cloud
