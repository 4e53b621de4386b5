#pragma once

// How records look in the JSON of the API's Go client: which members, in
// which order, and which are left out when they are empty. What the client
// reads and writes passes through these types, so that an older or younger
// agent's members do not show, and scripts find the same text.

#include "protocol/base/result.hpp"

#include <boost/json/value.hpp>

#include <span>
#include <string_view>

namespace praetor::http::cli {

enum class member_type : unsigned char {
  text,
  boolean,
  integer,
  time,     // RFC 3339
  duration, // "30s"; empty when it is none
  bytes,    // in base 64; null when there are none
  anything, // an object whose members are the user's own
  texts,
  text_pairs,
  record,      // always there
  record_link, // absent, or a record
  records,
  open_record, // like `record_link`, but keeps the members that it lacks
};

struct member {
  std::string_view name;
  member_type type = member_type::text;
  bool unless_empty = false;
  std::span<const member> of = {}; // the members of the records within
};

using layout = std::span<const member>;

/// The record in its shape; members of other types count as absent.
boost::json::object laid_out(layout to, const boost::json::value& record);

/// The record in a file of JSON. The error tells the members of other types.
result<boost::json::object> read_record(layout to,
                                        const boost::json::value& record);

} // namespace praetor::http::cli
