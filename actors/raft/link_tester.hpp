// Sends the pings of `raft::link_meter`, and transfers leadership away from a
// server with bad links. Pings go to followers on the bulk lane, where no
// writes can queue up before them.

#pragma once

#include "actors/base/clock.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/carrier.hpp"

namespace praetor::actors {

inline constexpr auto link_tester_name = caf::atom("linktest");

using link_tester_actor = caf::typed_actor<
    /// A ping, whose padding is returned.
    caf::replies_to<at::probe, std::string>::with<std::string>,
    /// From the leader: measure for a while. Returns `flawless_time` in ms.
    caf::replies_to<at::report>::with<std::uint32_t>,
    caf::reacts_to<at::lead, bool>, caf::reacts_to<at::tick>>;

struct link_tester_parts {
  node_id self;
  span election_timeout{};
  raft_peer_actor raft;
  std::shared_ptr<shared_state> readers;
  clock* time = nullptr;
  io::carrier* carrier = nullptr;
};

/// `where` must be the carrier's loop.
link_tester_actor spawn_link_tester(caf::actor_system& system, io::loop* where,
                                    link_tester_parts parts);

} // namespace praetor::actors
