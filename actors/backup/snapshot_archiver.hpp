#pragma once

#include "actors/backup/transfers.hpp"
#include "actors/config/backup_settings.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/messages/shared_state.hpp"
#include "actors/writes/submit.hpp"
#include "http/node_context.hpp"
#include "storage/disk/memory_disk.hpp"
#include "storage/disk/undo_files.hpp"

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
  /// For the feature gates. By default, all of them are open.
  std::shared_ptr<const shared_state> cluster_state =
      std::make_shared<shared_state>();
  node_id server_id = {};
  std::string server_name = {};
  /// Holds the temporary file of a restore.
  std::shared_ptr<storage::disk> disk =
      std::make_shared<storage::memory_disk>();
  std::string data_dir = {};
  /// Holds the states that restores replace, encrypted as `backups` demands.
  std::shared_ptr<storage::undo_files> undo_files =
      std::make_shared<storage::undo_files>(
          std::make_shared<storage::memory_disk>(), "");
  backup_settings backups = {};
  /// Returns free heap memory to the system. Other threads cannot reuse it.
  std::function<void()> release_memory = [] {};
};

struct snapshot_archiver_state {
  snapshot_archiver_state() = default;
  static inline const char* name = "snapshot_archiver";
  snapshot_archiver_parts parts;
  archive_transfers transfers;
  bool is_sweep_due = false;
};

using snapshot_archiver_ptr =
    snapshot_archiver_actor::stateful_pointer<snapshot_archiver_state>;

/// Encodes and decodes the whole state, which is slow, so it must not run on a
/// loop.
snapshot_archiver_actor::behavior_type
snapshot_archiver(snapshot_archiver_ptr self,
                  std::shared_ptr<snapshot_archiver_parts> parts);

/// Proposes one command of a restore.
void submit_restore(snapshot_archiver_ptr self, model::command command,
                    const model::stamp& when, outcome_handler done,
                    on_failure lost = {});

/// Dependencies with the machine's clock.
std::shared_ptr<snapshot_archiver_parts>
make_archiver_parts(cluster_client_actor cluster,
                    const http::node_context& about, node_id server_id);

/// Restores parts of an archive's state by commands, one after the other, and
/// answers what changed. Those that fail are tried again after the others, as
/// long as that helps.
caf::typed_response_promise<http::rendered_ptr>
restore_parts(snapshot_archiver_ptr self, const part_request& asked,
              const opened_archive& archive);

/// The response to the dry run of a whole restore.
http::rendered_ptr render_restore_preview(const part_request& request,
                                          const storage::state& archived);

/// Restores a policy, a role or a config entry from the history.
caf::typed_response_promise<http::rendered_ptr>
restore_record(snapshot_archiver_ptr self, const keys_request& request);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::snapshot_archiver_parts>)
