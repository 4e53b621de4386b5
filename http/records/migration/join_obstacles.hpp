#pragma once

// Finds what would keep a host with Consul's configuration from joining this
// server. Each function takes the body of one of Consul's responses.

#include "protocol/base/result.hpp"

#include <string>
#include <vector>

namespace praetor::http {

struct join_requirements {
  std::vector<std::string> gossip_keys; // base64; the first one encrypts
  bool requires_encryption = false;
  bool has_certificate = false;
  bool requires_certificate = false;
  std::string address;
  std::vector<std::string> allowed_cidrs;
};

/// The error about a Consul cluster whose hosts could not join.
error join_obstacle(const std::string& cause);

/// /v1/agent/self
status check_join_security(const join_requirements& own, std::string_view self);
/// /v1/operator/keyring
status check_join_keys(const join_requirements& own, std::string_view keyring);
/// /v1/agent/members
status check_join_networks(const join_requirements& own,
                           std::string_view members);

} // namespace praetor::http
