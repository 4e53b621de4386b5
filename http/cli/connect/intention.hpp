#pragma once

// Intentions: who may connect to whom. A name may have a namespace before it,
// parted by a slash.

#include "http/cli/call.hpp"

#include <boost/json/value.hpp>

#include <string>

namespace praetor::http::cli {

struct intention_target {
  std::string name;
  std::string name_space; // empty: the agent's choice
};

/// "web" or "space/web".
result<intention_target> parse_target(const std::string& text);

/// The name of a side of the intention, "Source" or "Destination", as people
/// write it.
std::string side_of(const boost::json::value& intention,
                    const std::string& side);

/// "web => db (allow)"
std::string describe_intention(const boost::json::value& intention);

/// The intention from the one to the other; null if there is none.
result<boost::json::value> find_intention(const client::client& api,
                                          const std::string& source,
                                          const std::string& destination);

/// Replaces `existing` with the intention, or creates it if `existing` is null.
result<client::response> write_intention(const client::client& api,
                                         boost::json::value intention,
                                         const boost::json::value& existing);

} // namespace praetor::http::cli
