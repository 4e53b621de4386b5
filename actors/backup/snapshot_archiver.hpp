#pragma once

#include "actors/messages/interfaces.hpp"
#include "actors/messages/shared_state.hpp"

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

namespace praetor::actors {

struct snapshot_archiver_parts {
  cluster_client_actor cluster;
  /// Milliseconds since 1970, for the names of archives.
  std::function<std::int64_t()> wall_clock;
  /// Makes the id of a restore, which must be unique.
  std::function<std::string()> make_id;
  /// For the feature gates; null: all servers run this release.
  std::shared_ptr<const shared_state> cluster_state = {};
};

struct snapshot_archiver_state {
  snapshot_archiver_state() = default;
  static inline const char* name = "snapshot_archiver";
  snapshot_archiver_parts parts;
};

using snapshot_archiver_ptr =
    snapshot_archiver_actor::stateful_pointer<snapshot_archiver_state>;

/// Encodes and decodes the whole state, which is slow, so it runs on CAF's pool
/// instead of a loop.
snapshot_archiver_actor::behavior_type
snapshot_archiver(snapshot_archiver_ptr self,
                  std::shared_ptr<snapshot_archiver_parts> parts);

/// Spawns one that uses the machine's clock.
snapshot_archiver_actor
spawn_snapshot_archiver(caf::actor_system& system, cluster_client_actor cluster,
                        const http::node_context& about,
                        std::shared_ptr<const shared_state> cluster_state = {});

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::snapshot_archiver_parts>)
