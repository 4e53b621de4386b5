#pragma once

// The server side of auto_config: verifies a client agent's intro token, and
// returns its certificate and its settings.

#include "actors/acl/ask_rights.hpp"
#include "actors/config/config.hpp"
#include "actors/messages/auto_config_interfaces.hpp"
#include "actors/messages/gossip_interfaces.hpp"
#include "actors/messages/shared_state.hpp"
#include "actors/serving/api_caller.hpp"
#include "http/auth/jwt.hpp"
#include "protocol/base/token_bucket.hpp"

namespace praetor::actors {

/// Limits the Raft writes that the holder of an intro token can cause.
inline constexpr int enrollments_per_second = 50;

struct auto_config_server_parts {
  agent_config config;
  /// The current TLS settings, which a reload may change.
  std::function<tls_settings()> tls;
  http::jwt_settings verifier;
  api_caller_actor caller;
  /// Checks no ACLs, so it must not be reachable from other nodes.
  certificate_signer_actor signer;
  gossip_prober_actor lan;
  rights_source rights;
  std::shared_ptr<token_store> tokens;
  std::shared_ptr<const shared_state> shared;
  clock* time = nullptr;
};

struct auto_config_server_state : auto_config_server_parts {
  auto_config_server_state() = default;
  static inline const char* const name = "auto_config_server";

  token_bucket limit{enrollments_per_second, enrollments_per_second};
};

using auto_config_server_ptr =
    io::pinned_ptr<auto_config_server_actor, auto_config_server_state>;

auto_config_server_actor::behavior_type
auto_config_server(auto_config_server_ptr self,
                   const std::shared_ptr<auto_config_server_parts>& parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::auto_config_server_parts>)
