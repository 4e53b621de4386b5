#pragma once

// Executes the requests of single sign-on, on any server.

#include "actors/serving/execution.hpp"

namespace praetor::actors {

/// Responds with the provider's URL, or to a callback with the new token.
void log_in_with_oidc(const open_request& to, const serving_parts& with,
                      const http::acl::login& login,
                      const model::acl_auth_method_ptr& method, bool pretty);

void list_oidc_methods(const open_request& to, const serving_parts& with,
                       bool pretty);

} // namespace praetor::actors
