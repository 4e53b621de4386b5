#pragma once

// Sends the result of `admit` to the Raft log.

#include "actors/messages/interfaces.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/writes/admit.hpp"

namespace praetor::actors {

using outcome_handler = std::function<void(const model::outcome&)>;

/// Sends a write to the leader. `done` gets a rejection by `admit` before this
/// function returns. If the receiving actor has stopped, `lost` is called; by
/// default, `done` gets `errc::in_doubt`.
void submit(caf::scheduled_actor* self, const cluster_client_actor& cluster,
            result<proposal> write, outcome_handler done, on_failure lost = {});

/// For a write that must fail unless this server is still the leader.
void submit(caf::scheduled_actor* self, const raft_peer_actor& raft,
            result<proposal> write, outcome_handler done, on_failure lost = {});

} // namespace praetor::actors
