#pragma once

// Finds out why a peer closed a join without a response. A Consul agent does
// that, and so does a praetor agent that has another gossip key.

#include "actors/gossip/prober.hpp"

#include <optional>

namespace praetor::actors {

/// Sends a second request to the same peer if `join` failed in that way.
/// Returns true if it did; the join then ends with `finish_consul_probe`.
bool start_consul_probe(gossip_prober_state& state,
                        const gossip::join_ended& join);

/// The failed join with its final error, or nothing if `response` does not
/// belong to a probe.
std::optional<gossip::join_ended>
finish_consul_probe(gossip_prober_state& state, const gossip_answer& response);

} // namespace praetor::actors
