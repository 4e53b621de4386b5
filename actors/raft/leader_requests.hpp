#pragma once

// The parts of leader_client that wait for a leader, and that have it execute
// whole requests.

#include "actors/raft/leader_client.hpp"

namespace praetor::actors {

error no_leader();

/// Whether the request was certainly not executed.
bool never_left(const caf::error& why);

/// When a request that begins now stops waiting for a leader.
instant wait_end(const leader_client_state& state);

/// Tries again when a leader is known, or a little later.
void hold(leader_client_ptr self, leader_client_state::waiting what);
void tick_soon(leader_client_ptr self);

/// Notes a request that is being sent to the current leader. `abandon` is
/// called if another server takes over and no response arrives in time.
std::uint64_t track_request(leader_client_state& state,
                            std::function<void()> abandon);
/// Returns false if the request was abandoned, so its response must be ignored.
bool settle_request(leader_client_state& state, std::uint64_t serial);
void abandon_lost_requests(leader_client_ptr self);

/// Has the leader's rpc_server execute the request.
caf::typed_response_promise<remote_reply> forward(leader_client_ptr self,
                                                  const remote_request& asked);
caf::typed_response_promise<remote_packet>
forward(leader_client_ptr self, const remote_question& asked);
void unwatch(leader_client_ptr self, std::uint64_t ticket);

} // namespace praetor::actors
