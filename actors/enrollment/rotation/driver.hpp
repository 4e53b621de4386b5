#pragma once

#include "actors/messages/interfaces.hpp"
#include "actors/messages/shared_state.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/link_tls.hpp"

namespace praetor::actors {

struct rotation_driver_deps {
  raft_peer_actor raft;
  std::shared_ptr<shared_state> shared;
  std::shared_ptr<io::link_tls> links;
  std::string host_id; // empty if this server is not enrolled
};

/// On every server, the driver passes revocations on to the transport. On the
/// leader, it also executes the steps of
/// protocol/model/enrollment/rotation.hpp, and forgets ephemeral hosts.
void spawn_rotation_driver(caf::actor_system& system, io::loop& loop,
                           rotation_driver_deps deps);

} // namespace praetor::actors
