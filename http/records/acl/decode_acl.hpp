#pragma once

// The JSON bodies of /v1/acl/. As in bodies.hpp errors are those of decoding
// alone.

#include "http/action.hpp"
#include "protocol/base/result.hpp"
#include "protocol/model/acl/acl.hpp"

#include <string_view>

namespace praetor::http {

/// What Go's programs write where there is no time.
inline constexpr const char* no_time = "0001-01-01T00:00:00Z";

/// PUT /v1/acl/token: what it is linked to is as it was named.
struct token_request {
  model::acl_token token;
  std::vector<model::acl_link> policies;
  std::vector<model::acl_link> roles;
  span ttl{};
};
result<token_request> read_acl_token(std::string_view body);

result<model::acl_policy> read_acl_policy(std::string_view body);

struct role_request {
  model::acl_role role;
  std::vector<model::acl_link> policies;
};
result<role_request> read_acl_role(std::string_view body);

/// POST /v1/acl/templated-policy/preview/NAME.
result<model::template_variables>
read_template_variables(std::string_view body);
/// PUT /v1/acl/templated-policy: the name, description and rules.
result<model::acl_policy> read_custom_template(std::string_view body);

result<model::acl_binding_rule> read_binding_rule(std::string_view body);
result<model::acl_auth_method> read_auth_method(std::string_view body);

/// PUT /v1/acl/create and /v1/acl/update: `secret` is its ID.
result<model::acl_token> read_legacy_token(std::string_view body);

/// POST /v1/acl/login.
struct login_request {
  std::string auth_method;
  std::string bearer;
  std::map<std::string, std::string> meta;
};
result<login_request> read_login(std::string_view body);

/// POST /v1/internal/acl/authorize.
result<std::vector<acl::authorization>>
read_authorizations(std::string_view body);

/// PUT /v1/acl/bootstrap: the chosen secret, or an empty string.
result<std::string> read_bootstrap_secret(std::string_view body);

/// PUT /v1/agent/token/NAME.
result<std::string> read_agent_token(std::string_view body);

} // namespace praetor::http
