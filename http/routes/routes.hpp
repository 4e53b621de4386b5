#pragma once

// What the handlers of all API areas use.

#include "http/options.hpp"
#include "http/routes/table.hpp"

namespace praetor::http::routes {

inline action bad_request(std::string text) {
  return refuse(400, "Bad request: " + std::move(text));
}

inline action decode_failed(const error& why) {
  return refuse(400, "Request decode failed: " + why.text);
}

/// The id of a session as it is kept. Clients may write its letters large
/// (RFC 9562, 4).
inline std::string canonical_id(std::string_view id) {
  return model::fold(id);
}

/// Whether JSON is to be indented.
inline bool pretty(const call& c) {
  return c.node.always_pretty || c.from.has_query("pretty");
}

} // namespace praetor::http::routes
