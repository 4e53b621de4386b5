#pragma once

// WAN gossip with servers behind mesh gateways, which pass only TLS. Packets
// and streams travel as messages to the other server's `gossip_tunnel`.

#include "actors/messages/gossip_port.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/carrier.hpp"
#include "protocol/gossip/gateway_address.hpp"

namespace praetor::actors {

inline constexpr auto gossip_tunnel_name = caf::atom("wangossip");

/// Spawns and offers the tunnel. The returned port uses it for gateway
/// addresses, and `sockets` for all others.
std::unique_ptr<gossip_port>
spawn_gossip_tunnel(caf::actor_system& system, io::loop& loop,
                    io::carrier& carrier,
                    const gossip::gateway_address& own_address,
                    std::unique_ptr<gossip_port> sockets);

} // namespace praetor::actors
