#pragma once

// Intentions as Envoy's rules: who may connect, and what single requests may
// do.

#include "http/xds/proxy.hpp"
#include "protocol/base/protobuf.hpp"

namespace praetor::http::xds {

struct access {
  std::string trust_domain;
  const std::vector<permission>* permissions = nullptr;
  bool allows_by_default = true;
  /// Whether the proxy sees requests. If not, who is permitted some requests
  /// is permitted nothing.
  bool sees_requests = false;
  /// Whether `client_certificate_header` identifies the clients.
  bool reads_header = false;
};

/// An estimate of the rules for permissions and JWTs, which is computed in
/// linear time. Callers of `access_rules` keep it within `rbac_bytes`.
std::size_t request_rule_bytes(const std::vector<permission>& intentions);

/// config.rbac.v3.RBAC.
protobuf::message access_rules(const access& given);

} // namespace praetor::http::xds
