#pragma once

// Logins by service accounts of Kubernetes: its API server reviews the token,
// and knows the name that the account's services have here. Error texts are
// Consul's.

#include "http/auth/credentials.hpp"

namespace praetor::http {

/// The configuration of such an auth method.
struct kubernetes_settings {
  std::string url;       // of the API server, without a slash at its end
  std::string authority; // PEM of who vouches for it
  std::string account;   // token of an account that may review others
};

result<kubernetes_settings>
read_kubernetes_settings(std::string_view config_json);

credential_check_ptr make_account_check(kubernetes_settings by,
                                        std::string token);

} // namespace praetor::http
