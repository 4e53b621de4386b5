#pragma once

// Carries the packets and streams of a simulated gossip member over the
// simulated network.

#include "actors/messages/gossip_port.hpp"
#include "actors/sim/faults/injected_faults.hpp"

namespace praetor::actors::sim {

/// `own` has the same host as the node's address in the network.
std::unique_ptr<gossip_port> make_gossip_wire(network& net,
                                              network::sender whose,
                                              gossip::endpoint own,
                                              gossip_change change = {});

} // namespace praetor::actors::sim
