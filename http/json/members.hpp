#pragma once

// Members of parsed JSON, whatever is there: what is missing or of another
// type reads as nothing.

#include <boost/json/value.hpp>

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::http {

/// A member's text, or "" if it is absent or no text.
std::string text_at(const boost::json::object& from, std::string_view name);
/// A member; null if it is absent.
const boost::json::value& member_of(const boost::json::value& object,
                                    std::string_view name);
/// The elements of an array, none of anything else.
std::vector<boost::json::value> items_of(const boost::json::value& value);
/// The same without a copy, for long lists. `value` must outlive the result.
std::span<const boost::json::value>
view_of_items(const boost::json::value& value);
/// The elements of an array that are strings.
std::vector<std::string> strings_of(const boost::json::value& value);
/// The members of an object, none of anything else.
const boost::json::object& fields_of(const boost::json::value& value);

/// A member's text, or "" if it is absent or no text.
std::string text_of(const boost::json::value& object, std::string_view name);
/// Whether a member is there and true.
bool truth_of(const boost::json::value& object, std::string_view name);
/// A member's number; 0 if it is absent or no number.
std::uint64_t number_of(const boost::json::value& object,
                        std::string_view name);

} // namespace praetor::http
