#pragma once

// What the agent allows its probes, and by which certificates they and their
// targets know each other.

#include "protocol/base/ip_network.hpp"

#include <sys/socket.h>

#include <memory>
#include <string>

namespace praetor::io {

struct probe_rules {
  /// The networks that probes may call; empty: all.
  network_list allowed;
  /// Whether a redirect may lead to another host or port.
  bool redirect_other_hosts = false;
  bool refuses_metadata = false;

  // The agent's own certificates, where checks are to use them. Without a CA
  // those of the system are trusted.
  std::string ca_file;
  std::string ca_path;
  std::string cert_file;
  std::string key_file;
  std::string server_name; // of all targets that do not say otherwise
  // For `tls_client` only: contents that replace the files.
  std::string ca_pem;
  std::string cert_pem;
  std::string key_pem;

  /// Why the target must not be called; null if it may be.
  const char* refusal(const sockaddr& target) const;
};

using probe_rules_ptr = std::shared_ptr<const probe_rules>;

/// What a check wishes of its TLS.
struct tls_options {
  bool skip_verify = false;
  std::string server_name; // empty: the host that is called
};

inline constexpr const char* metadata_target =
    "only checks in configuration files may call a cloud's metadata address";
inline constexpr const char* forbidden_target =
    "the address is not allowed by check_allowed_cidrs";

} // namespace praetor::io
