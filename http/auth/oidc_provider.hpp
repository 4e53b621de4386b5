#pragma once

// The endpoints of an OpenID Connect provider, and the requests to them.

#include "http/auth/credentials.hpp"
#include "http/auth/oidc_settings.hpp"
#include "http/auth/oidc_state.hpp"

namespace praetor::http {

struct oidc_provider {
  std::string authorization_endpoint;
  std::string token_endpoint;
  std::string userinfo_endpoint; // optional
  bool needs_secret_in_body = false;
  bool sends_issuer = false; // in its redirects, as in RFC 9207
};

/// Reads the response to `discovery_request`.
result<oidc_provider> read_oidc_provider(const oidc_settings& settings,
                                         const api_answer& response);

/// The URL at which the user authenticates.
std::string authorization_url(const oidc_settings& settings,
                              const oidc_provider& provider,
                              const oidc_login& login);

/// The request that exchanges an authorization code for tokens.
result<api_call> code_request(const oidc_settings& settings,
                              const oidc_provider& provider,
                              const oidc_login& login, const std::string& code,
                              wall_ns now);

/// Validates a new method's configuration, and returns the check of its
/// provider.
result<credential_check_ptr> make_provider_check(std::string_view config_json);

} // namespace praetor::http
