#pragma once

// The agent's TLS settings, and those by which client agents get certificates.

#include "protocol/base/time.hpp"

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace praetor::actors {

struct tls_file_contents;

/// The effective settings of RPC, HTTPS or gRPC, with tls.defaults applied.
struct tls_protocol_settings {
  std::string ca_file;
  std::string ca_path;
  std::string cert_file;
  std::string key_file;
  std::string min_version = "tls12"; // older ones are broken
  std::string cipher_suites;
  bool prefer_server_cipher_suites = false;
  bool verify_incoming = false; // off: without certificates nothing works
  /// Set by `pin_tls_files`. If null, the files are read at each use.
  std::shared_ptr<const tls_file_contents> contents;
  friend bool operator==(const tls_protocol_settings&,
                         const tls_protocol_settings&) = default;
};

/// How a server verifies intro tokens: auto_config.authorization.
struct intro_token_settings {
  bool enabled = false;
  std::vector<std::string> claim_assertions;
  std::vector<std::string> jwt_supported_algs;
  std::vector<std::string> jwt_validation_pub_keys;
  std::vector<std::string> bound_audiences;
  std::string bound_issuer;
  std::map<std::string, std::string> claim_mappings;
  std::map<std::string, std::string> list_claim_mappings;
  std::string oidc_discovery_url;
  std::string oidc_discovery_ca_cert;
  std::string jwks_url;
  std::string jwks_ca_cert;
  span expiration_leeway{};
  span not_before_leeway{};
  span clock_skew_leeway{};
  friend bool operator==(const intro_token_settings&,
                         const intro_token_settings&) = default;
};

struct auto_config_settings {
  bool enabled = false;
  /// Whether the configuration includes the settings that a server has sent.
  bool is_applied = false;
  std::string intro_token;
  std::string intro_token_file;
  std::vector<std::string> server_addresses;
  std::vector<std::string> dns_sans;
  std::vector<std::string> ip_sans;
  intro_token_settings authorization;
  friend bool operator==(const auto_config_settings&,
                         const auto_config_settings&) = default;
};

inline constexpr int enrolled_https_port = 8501;

/// For hosts that `praetor cluster` has enrolled.
struct enrollment_settings {
  bool enabled = false;
  /// Whether the data directory has an identity, whose settings are included.
  bool is_applied = false;
  /// Set until the first server has created the cluster: its management token.
  std::string founder_token;
  /// These change the defaults of other settings. Joining hosts inherit them.
  bool https = false;
  bool grpc = false;
  bool metrics = false;
  std::vector<std::string> dns_sans;
  std::vector<std::string> ip_sans;
  friend bool operator==(const enrollment_settings&,
                         const enrollment_settings&) = default;
};

struct tls_settings {
  tls_protocol_settings rpc;
  tls_protocol_settings https;
  tls_protocol_settings grpc;
  bool verify_incoming = false;        // the deprecated top-level key
  bool verify_outgoing = false;        // of RPC
  bool verify_server_hostname = false; // of RPC
  std::string server_name;
  bool use_for_checks = false; // enable_agent_tls_for_checks
  bool auto_encrypt_tls = false;
  bool auto_encrypt_allow_tls = false;
  /// Additional names in the certificate that servers issue to this client.
  std::vector<std::string> auto_encrypt_dns_san;
  std::vector<std::string> auto_encrypt_ip_san;
  auto_config_settings auto_config;
  enrollment_settings enrollment;

  /// Whether this client agent gets a certificate from the servers.
  bool requests_certificate() const {
    return auto_encrypt_tls || auto_config.enabled;
  }
  /// Whether this server issues certificates to client agents.
  bool issues_certificates() const {
    return auto_encrypt_allow_tls || auto_config.authorization.enabled;
  }
  friend bool operator==(const tls_settings&, const tls_settings&) = default;
};

} // namespace praetor::actors
