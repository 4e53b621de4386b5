#pragma once

// The configuration of the Vault CA provider.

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
  bool tls_skip_verify = false;
};

inline constexpr const char* service_account_token_file =
    "/var/run/secrets/kubernetes.io/serviceaccount/token";

result<vault_settings> read_vault_settings(const std::string& config_json,
                                           bool is_primary);

/// A login sends files to the configured address, so the HTTP API must not be
/// able to name any file. It may name the Kubernetes service account token and
/// the files in `local_config_json`, the server's own `connect.ca_config`.
status check_login_files(const vault_settings& settings,
                         const std::string& local_config_json);

} // namespace praetor::http::ca
