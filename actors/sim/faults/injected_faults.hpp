#pragma once

// Where a test may come between the parts of a simulated node, to see whether
// a run notices. The actors themselves are those of a real node.

#include "actors/messages/interfaces.hpp"
#include "actors/sim/network.hpp"
#include "protocol/raft/core.hpp"
#include "storage/disk/simulated_disk.hpp"

namespace praetor::actors::sim {

/// What becomes of the bytes of a packet or stream that a member sends.
using gossip_change = std::function<std::string(
    const network& net, std::size_t from, std::string bytes)>;

/// An empty function injects nothing.
struct injected_faults {
  gossip_change gossip;
  /// Stands between an agent and its way to the leader.
  std::function<cluster_client_actor(caf::actor_system&, cluster_client_actor)>
      cluster_client;
  /// Changes a disk before a node starts from it.
  std::function<void(storage::simulated_disk&)> disk;
  /// Answers a client that follows changes, in place of the server's state.
  std::function<model::read_answer(const raft::core&, const storage::state&,
                                   const model::read_query&)>
      changes;
};

} // namespace praetor::actors::sim
