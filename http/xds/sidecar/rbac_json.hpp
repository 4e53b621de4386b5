#pragma once

// The filters of a user's listener reach Envoy as JSON (see from_json.hpp), so
// the intentions that are inserted among them must be JSON too.

#include <boost/json/object.hpp>

#include <optional>
#include <string_view>

namespace praetor::http::xds {

/// Converts an encoded envoy.config.rbac.v3.RBAC. Returns nothing if it matches
/// on more than the client's name, the path and the headers.
std::optional<boost::json::object> rbac_as_json(std::string_view encoded);

} // namespace praetor::http::xds
