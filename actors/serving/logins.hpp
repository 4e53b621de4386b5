#pragma once

// The steps that logins with a bearer token and OIDC logins share.

#include "actors/serving/execution.hpp"
#include "http/auth/credentials.hpp"

namespace praetor::actors {

using on_identity = std::function<void(const result<model::acl_identity>&)>;

/// Sends a request to the provider of an auth method.
void call_provider(const open_request& to, const serving_parts& with,
                   http::api_call call,
                   const std::function<void(const http::api_answer&)>& done);

/// Sends the requests of a check until it has a result.
void run_credential_check(const open_request& to, const serving_parts& with,
                          const http::credential_check_ptr& check,
                          on_identity done);

/// Applies the binding rules, and returns the write that creates the token.
result<http::write_action>
login_write(const open_request& to, const serving_parts& with,
            const http::acl::login& login, const model::acl_auth_method& method,
            const model::acl_identity& identity, bool pretty);

} // namespace praetor::actors
