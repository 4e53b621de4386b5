#pragma once

#include "actors/messages/interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "storage/disk/disk.hpp"
#include "storage/disk/snapshot_state.hpp"
#include "storage/disk/snapshot_transfer.hpp"
#include "storage/state/codec.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

namespace praetor::actors {

/// Directory of the snapshots. The disk is not shared with other actors, as the
/// snapshot writer runs on a thread of its own.
struct snapshot_files {
  std::unique_ptr<storage::disk> disk;
  std::string directory;
  std::unique_ptr<storage::history_store> history = {}; // null in -dev
};

struct snapshot_writer_state {
  snapshot_writer_state() = default;
  static inline const char* name = "snapshot_writer";

  struct job {
    storage::state_encoder from;
    storage::snapshot_writer to;
    log_index index;
    bool is_self_contained;
    caf::typed_response_promise<snapshot_done> promise;
  };

  std::shared_ptr<snapshot_files> files;
  std::optional<job> current;
  std::optional<storage::snapshot_receiver> incoming;
  bool is_history_failing = false;
};

using snapshot_writer_ptr =
    io::pinned_ptr<snapshot_writer_actor, snapshot_writer_state>;

/// Blocks for one chunk at a time, so it is spawned detached.
snapshot_writer_actor::behavior_type
snapshot_writer(snapshot_writer_ptr self,
                std::shared_ptr<snapshot_files> files);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::shared_ptr<praetor::actors::snapshot_files>)
