#pragma once

// What carries the messages of this node to others, as it was configured, and
// what those may have a server's leader client do.

#include "actors/config/config.hpp"
#include "actors/messages/remote_interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/carrier.hpp"
#include "actors/transport/link_tls.hpp"
#include "protocol/base/result.hpp"

#include <memory>

namespace praetor::actors {

/// What nodes that talk to one another have in common.
inline constexpr auto all_clusters = "praetor";

/// A server listens, other agents only dial.
result<std::unique_ptr<io::carrier>>
make_carrier(caf::actor_system& system, io::loop& on,
             const agent_config& config, const std::string& id,
             std::shared_ptr<const io::link_tls> tls,
             std::function<void()> on_accept = {});

struct peer_gate_state {
  peer_gate_state() = default;
  static inline const char* name = "peer_gate";
};
using peer_gate_ptr = io::pinned_ptr<cluster_client_actor, peer_gate_state>;

/// Stands before a server's leader client. Other nodes get the read index from
/// it, which is public. All else is denied.
cluster_client_actor::behavior_type peer_gate(peer_gate_ptr self,
                                              cluster_client_actor to);

} // namespace praetor::actors
