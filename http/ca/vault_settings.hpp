#pragma once

// The configuration of the Vault CA provider.

#include "http/client/external.hpp"
#include "http/pki/mesh_certificates.hpp"

#include <boost/json/object.hpp>

#include <map>

namespace praetor::http::ca {

/// A PKI secrets engine.
struct vault_mount {
  std::string path; // without slashes at its ends
  std::string name_space;
  friend bool operator==(const vault_mount&, const vault_mount&) = default;
};

struct vault_login {
  std::string path; // below /v1/; empty if a token is configured
  boost::json::object fields;
  /// Further fields, each with the file that holds its value.
  std::map<std::string, std::string> files;
};

struct vault_settings {
  authority_settings common;
  std::string address;
  std::string name_space;
  std::string token;
  vault_login login;
  vault_mount root; // unused in a secondary datacenter
  vault_mount intermediate;
  std::string ca_file;
  std::string ca_path;
  std::string cert_file;
  std::string key_file;
  std::string tls_server_name;
  std::optional<bool> tls_skip_verify;
  // Only environment variables set the remaining members.
  std::string ca_pem;
  std::string proxy_url;
  std::map<std::string, std::string> headers;
  std::optional<std::chrono::milliseconds> timeout;
  std::optional<bool> disables_redirects;
  bool has_token_from_environment = false;
};

inline constexpr const char* service_account_token_file =
    "/var/run/secrets/kubernetes.io/serviceaccount/token";

/// `variable`, unless it is null, supplies the VAULT_* defaults.
result<vault_settings>
read_vault_settings(const std::string& config_json, bool is_primary,
                    const client::variable_lookup& variable);

/// A login sends files to the configured address, so the HTTP API must not be
/// able to name any file. It may name the Kubernetes service account token and
/// the files in `local_config_json`, the server's own `connect.ca_config`.
/// Likewise, VAULT_TOKEN and VAULT_HEADERS go only to an address that the
/// server's own configuration or environment names.
status check_local_secrets(const vault_settings& settings,
                           const std::string& local_config_json,
                           const client::variable_lookup& variable);

} // namespace praetor::http::ca
