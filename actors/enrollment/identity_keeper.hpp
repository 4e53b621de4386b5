#pragma once

// Keeps an enrolled host's CAs, gossip keys and certificate current, with a
// blocking request to one server. It depends on neither gossip nor a valid
// certificate, because it has to repair both. `model::identity_refresh`
// decides.

#include "actors/config/config.hpp"
#include "actors/messages/auto_config_interfaces.hpp"
#include "actors/messages/gossip_interfaces.hpp"
#include "actors/messages/shared_state.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/carrier.hpp"
#include "protocol/model/enrollment/identity.hpp"

namespace praetor::actors {

struct identity_keeper_parts {
  model::host_identity identity; // in use at the start
  std::string credential;
  std::shared_ptr<const agent_config> config;
  std::shared_ptr<const shared_state> shared;
  cluster_client_actor cluster;
  enrollment_actor own_server;            // null on a client agent
  std::vector<gossip_prober_actor> pools; // the LAN is first
  io::carrier* carrier = nullptr;
  clock* time = nullptr;
  /// Applies the CAs and the certificate to new connections.
  std::function<status(const model::host_identity&)> use;
};

void spawn_identity_keeper(caf::actor_system& system, io::loop& loop,
                           const std::shared_ptr<identity_keeper_parts>& parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::identity_keeper_parts>)
