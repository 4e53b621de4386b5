#pragma once

// Serves GET /v1/acl/explain for a caller that has acl:read.

#include "actors/acl/access.hpp"
#include "http/action.hpp"

namespace praetor::actors {

/// An empty `datacenter` is that of this server.
http::rendered_ptr explain_access(const http::acl::explain& request,
                                  const http::acl_action& action,
                                  const storage::acl_table& table,
                                  const access_rules& settings,
                                  std::string datacenter);

} // namespace praetor::actors
