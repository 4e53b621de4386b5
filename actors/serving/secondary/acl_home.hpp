#pragma once

// A secondary datacenter with token replication stores its own auth methods,
// binding rules and local tokens. The primary stores all other ACL records.

#include "actors/serving/execute.hpp"
#include "http/route_policy.hpp"

namespace praetor::actors {

/// Whether the state decides if the request runs here or in the primary.
inline bool has_two_acl_homes(const serving_parts& with,
                              const http::request& request) {
  return with.node_context->copies_acl &&
         request.policy().has(http::trait::acl_home);
}

/// Executes such a request, or passes the primary datacenter to `forward`.
void execute_at_acl_home(
    const open_request& to, const serving_parts& with, http::action action,
    const std::function<void(const http::forward_action&)>& forward);

} // namespace praetor::actors
