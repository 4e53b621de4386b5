#pragma once

// What the `cluster` commands share.

#include "http/cli/call.hpp"

#include <boost/json/object.hpp>

namespace praetor::http::cli {

/// Requests a path below /v1/operator/cluster. An error has the server's
/// explanation without the status code.
result<boost::json::value> call_cluster(const client::client& api,
                                        const char* method,
                                        const std::string& path,
                                        const boost::json::object& body = {});
/// Decodes a response as `call_cluster` does.
result<boost::json::value>
cluster_response(const client::client& api,
                 const result<client::response>& response);

/// As `call::parse`, for a command with one optional argument.
std::optional<int> parse_with_argument(call& c, std::string& argument);

} // namespace praetor::http::cli
