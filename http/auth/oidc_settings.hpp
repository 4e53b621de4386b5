#pragma once

// The configuration of an auth method of type "oidc".

#include "http/auth/jwt.hpp"

namespace praetor::http {

struct oidc_settings {
  jwt_settings jwt; // verifies ID tokens and maps their claims
  std::string client_id;
  std::string client_secret;
  std::string assertion_key; // PEM; replaces the secret (RFC 7523)
  std::vector<std::string> assertion_audiences;
  std::vector<std::string> scopes;
  std::vector<std::string> acr_values;
  std::vector<std::string> redirect_uris;
  bool uses_pkce = true;
  bool logs_claims = false;
  bool allows_missing_issuer = false; // Consul's clients cannot send it
};

/// Errors name the setting, and never contain a secret.
result<oidc_settings> read_oidc_settings(std::string_view config_json);

} // namespace praetor::http
