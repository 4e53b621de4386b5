#pragma once

#include "actors/agent/authorized.hpp"
#include "actors/agent/context.hpp"
#include "http/agent_action.hpp"

namespace praetor::actors {

/// /v1/operator/keyring: lists or changes the gossip encryption keys in the LAN
/// pool and, unless the request is local-only, in the WAN pool and in all other
/// datacenters. `rng` generates the IDs of the forwarded requests.
void run_keyring_operation(caf::scheduled_actor* self,
                           const agent_context& context,
                           const authorized<http::agent::keyring>& call,
                           const reply_callback& respond, prng rng);

} // namespace praetor::actors
