#pragma once

// Paths that end in the name of a stored record. Request bodies can create
// names that a path would normalize to another name, such as "a/../b".

#include "http/message.hpp"
#include "protocol/base/result.hpp"

#include <string>
#include <string_view>

namespace praetor::http {

/// The query parameter that allows any key in a path.
inline constexpr const char* literal_parameter = "literal";

/// Encodes the text that follows a slash in a path. Unlike `encode_path`, it
/// also escapes empty segments, "." and "..".
std::string encode_name(std::string_view name);

/// Applies `encode_name` to a whole path.
std::string encode_record_path(std::string_view path);

/// Fails if the name is too long for the path that would delete its record.
status check_addressable(std::string_view field, std::string_view name);

/// Whether the request addresses a record, so that its path must not be
/// normalized: the client has escaped every segment that would change.
bool has_literal_name(const request& from);

/// Whether the path may have unprintable characters. Consul rejects them in
/// keys, so these need `literal_parameter`.
bool allows_unprintable(const request& from);

} // namespace praetor::http
