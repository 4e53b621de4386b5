#pragma once

// On every server that federates through mesh gateways, the `gateway_locator`
// gives the carrier its routes and joins the other datacenters. On the leader,
// it also synchronizes the federation states with the primary datacenter.

#include "actors/messages/gossip_interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/carrier.hpp"

namespace praetor::actors {

inline constexpr auto gateway_locator_name = caf::atom("wanfed");

struct gateway_locator_parts {
  std::string datacenter;
  std::string primary;
  std::vector<std::string> primary_gateways; // as configured
  span discovery_interval{};
  gossip_prober_actor wan;
  cluster_client_actor cluster;
  std::shared_ptr<shared_state> readers;
  io::carrier* carrier = nullptr;
  io::loop* loop = nullptr; // of the carrier
};

/// Spawns the actor and offers it to the servers of other datacenters.
void spawn_gateway_locator(caf::actor_system& system,
                           const gateway_locator_parts& parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::gateway_locator_parts)
