#pragma once

// The bridge consists of the actors that run on the leader while a migration
// record exists. They are spawned on the first client loop once the leader has
// applied all earlier entries, and are killed when the leadership or the
// migration ends.

#include "actors/messages/gossip_interfaces.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/messages/shared_state.hpp"
#include "actors/migration/consul_client.hpp"
#include "protocol/model/migration/progress.hpp"

namespace praetor::actors {

struct agent_config;
class token_store;

struct bridge_context {
  caf::actor_system* system = nullptr;
  io::loop* loop = nullptr;
  const agent_config* config = nullptr;
  /// `state::migration` can become null shortly before the bridge is killed.
  std::shared_ptr<shared_state> shared;
  std::shared_ptr<token_store> tokens;
  cluster_client_actor cluster;
  gossip_prober_actor lan;
  consul_client_actor consul;
  /// Only for use on `loop`.
  std::shared_ptr<model::migration_progress> progress;
};

using bridge_actor = caf::typed_actor<
    /// Every state that is published after the actor was spawned.
    caf::reacts_to<at::publish, state_update>,
    /// Responds once the actor has copied all that was written before this
    /// request, or has failed to. `errc::ok` means success.
    caf::replies_to<at::sync>::with<error>,
    /// `migrate finish` is about to remove the record. The mirror cleans up,
    /// and the mover saves what only Consul has. An error refuses the command.
    caf::replies_to<at::leave>::with<error>>;

using catalog_mirror_actor = bridge_actor;

/// Mirrors the catalog in both directions.
catalog_mirror_actor spawn_catalog_mirror(const bridge_context& context);

/// Replicates Consul's ACLs and configuration, and drives the record from
/// `copying` to `cut_over` and from `rolling_back` to `coexisting`. If it gives
/// up, it restores the previous phase and sets `migration::failure`.
bridge_actor spawn_state_mover(const bridge_context& context);

} // namespace praetor::actors
