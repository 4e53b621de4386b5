#pragma once

#include "actors/messages/migration_interfaces.hpp"
#include "actors/metrics/metrics.hpp"
#include "actors/migration/bridge.hpp"

namespace praetor::actors {

/// What the permanent migration actors of a server need. They subscribe to the
/// state only while a migration exists, and are otherwise idle.
struct migration_server_context : bridge_context {
  state_applier_actor applier;
  raft_peer_actor raft;
  std::shared_ptr<metrics_registry> metrics;
  /// Returns this server's current `DebugConfig` as JSON.
  std::function<std::string()> own_settings;
  /// The configuration as of the last reload.
  std::function<std::shared_ptr<const agent_config>()> current_config;

  /// Null if no migration is in progress.
  std::shared_ptr<const model::migration> record() const {
    return shared->state.newest().shared()->migration;
  }
};

/// On every server: runs the bridge while this server leads a migration, and
/// executes the commands of `praetor migrate`.
migration_operator_actor
spawn_migration_operator(const migration_server_context& context);

/// On every server: sends clients' requests to Consul while it is the home, and
/// holds them while the home changes. See protocol/model/migration/fence.hpp.
consul_forwarder_actor
spawn_consul_forwarder(const migration_server_context& context,
                       const migration_operator_actor& commands);

} // namespace praetor::actors
