#pragma once

#include "actors/metrics/metrics.hpp"
#include "actors/migration/bridge.hpp"

namespace praetor::actors {

/// What the permanent migration actors of a server need. They subscribe to the
/// state only while a migration exists, and are otherwise idle.
struct migration_server_context : bridge_context {
  state_applier_actor applier;
  raft_peer_actor raft;
  std::shared_ptr<metrics_registry> metrics;

  /// Null if no migration is in progress.
  std::shared_ptr<const model::migration> record() const {
    return shared->state.newest().shared()->migration;
  }
};

} // namespace praetor::actors
