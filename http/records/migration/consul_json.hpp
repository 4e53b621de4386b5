#pragma once

// Parses Consul's responses, which can be larger and deeper than any request
// that praetor accepts. One deep record must not make a whole list unreadable.

#include "protocol/base/result.hpp"

#include <boost/json/value.hpp>

#include <functional>

namespace praetor::http {

/// The nesting of a record that the reader of Consul's snapshots preserves.
inline constexpr std::size_t consul_record_depth_max = 63;

/// Values that are nested far deeper than `json_depth_max` become null.
result<boost::json::value> parse_consul_json(std::string_view text);

/// Parses a list of objects one by one, which needs far less memory.
status for_each_consul_record(
    std::string_view list,
    const std::function<status(const boost::json::value&)>& visit);

status check_nesting(const boost::json::value& record,
                     std::size_t depth_max = consul_record_depth_max);

} // namespace praetor::http
