#pragma once

// Helpers with which commands read JSON and print their results.

#include "http/json/base64.hpp"
#include "http/json/format.hpp"
#include "http/json/members.hpp"
#include "http/text_layout.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/result.hpp"

#include <boost/json/value.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace praetor::http::cli {

/// The value, or what is wrong with the text.
result<boost::json::value> parse_json(std::string_view text);

/// A member's text, or "" if it is absent or no text.
std::string text_of(const boost::json::value& object, std::string_view name);
/// Whether a member is there and true.
bool truth_of(const boost::json::value& object, std::string_view name);
/// A member's number; 0 if it is absent or no number.
std::uint64_t number_of(const boost::json::value& object,
                        std::string_view name);

/// Splits a list such as "a, b" and trims its items. Empty items are dropped.
std::vector<std::string> split_list(std::string_view list, char separator);

} // namespace praetor::http::cli
