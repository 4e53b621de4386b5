#pragma once

// Parses JSON for API clients. Errors include the line and column.

#include "http/client/client.hpp"
#include "http/json/read.hpp"
#include "protocol/base/result.hpp"

#include <boost/json/value.hpp>

namespace praetor::http::client {

/// The JSON of a response. A status other than 200 is an error.
inline result<boost::json::value> json_body(const result<response>& got) {
  if (!got)
    return got.failure();
  return got->status == 200 ? parse_json_document(got->body) : unexpected(*got);
}

/// As json_body, but the error is that of `explained`.
inline result<boost::json::value>
json_or_explanation(const result<response>& got) {
  return got && got->status != 200 ? explained(*got) : json_body(got);
}

/// As json_body, but the status 404 yields `absent`.
inline result<boost::json::value> json_body_or(const result<response>& got,
                                               boost::json::value absent) {
  return got && got->status == 404 ? std::move(absent) : json_body(got);
}

} // namespace praetor::http::client
