#pragma once

// Changes of the cluster's state in a few words, from the JSON of /v1/changes.
// Names and values are shown without control characters.

#include <boost/json/value.hpp>

#include <string>
#include <string_view>

namespace praetor::http::cli {

/// "2026-12-20T23:41:07Z  57  key  app/x  "25" -> "30"  by 10.0.0.1 at n1"
std::string change_line(const boost::json::value& change);

/// The time of a change in full seconds; "-" if nobody knows it.
std::string change_time(const boost::json::value& change);
/// Who asked for it: "token ID, 10.0.0.1 at n1"; empty if nobody did.
std::string change_author(const boost::json::value& change);

/// The value of a key in quotes if it is short text, else its size.
std::string short_value(const boost::json::value& key);

} // namespace praetor::http::cli
