#pragma once

// The parts of leader_client that wait for a leader, and that have it execute
// whole requests.

#include "actors/raft/leader_client.hpp"
#include "protocol/base/errors.hpp"

namespace praetor::actors {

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

/// Reaches the actors of each server, any of which may become the leader.
void on_server_list(leader_client_ptr self, const server_list& known);

/// The leader's actor of this kind, or none while no leader is known.
template <class Handle>
Handle leader(const leader_client_state& state, const Handle& ours,
              Handle leader_client_state::neighbour::*theirs) {
  auto now = state.readers->raft.current_leadership();
  if (now->leader.empty())
    return {};
  if (now->leader == state.self)
    return ours;
  auto found = state.neighbours.find(now->leader);
  return found == state.neighbours.end() ? Handle{} : found->second.*theirs;
}

// -- leader_operations.cpp

caf::result<cluster_view> ask_members(leader_client_ptr self, bool stale);
/// Sends a removal or a leadership transfer to the leader's Raft peer.
caf::typed_response_promise<error> command_leader(leader_client_ptr self,
                                                  caf::message command);

} // namespace praetor::actors
