#pragma once

#include "http/routes/router.hpp"

#include <algorithm>

namespace praetor::http::routes {

/// A row of the table for access control, where all methods of a route have to
/// do with the same.
constexpr route acl_row(std::string_view pattern, action (*handle)(const call&),
                        route_policy policy, std::string_view methods,
                        std::string_view summary,
                        std::string_view answer = "object") {
  route out(pattern, handle, policy, {});
  for (auto& one : out.operations) {
    auto comma = std::min(methods.find(','), methods.size());
    if (methods.empty())
      break;
    one.method = methods.substr(0, comma);
    one.summary = summary;
    one.answer = one.method == "DELETE" ? "boolean" : answer;
    one.parameters = one.method == "GET" ? "+read" : "";
    one.body = one.method == "GET" || one.method == "DELETE" ? "" : "object";
    one.failures = "401,404";
    methods.remove_prefix(std::min(comma + 1, methods.size()));
  }
  return out;
}

} // namespace praetor::http::routes
