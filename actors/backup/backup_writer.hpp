#pragma once

#include "actors/backup/backup_store.hpp"
#include "actors/messages/interfaces.hpp"
#include "protocol/base/backup_retention.hpp"

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

namespace praetor::actors {

backup_label backup_label_of(const storage::state& contents);

/// A state that is to become a backup. Local.
struct backup_request {
  state_ptr state;
  std::uint64_t in_term = 0;
  wall_ns now = 0;
  backup_servers servers;
};

/// A search for the newest backup up to `time_max`. Local.
struct backup_search {
  std::optional<backup_request> leader; // a follower only tests its access
  wall_ns time_max = 0;
};

/// What is in the folder now, or why that is not known. Local.
struct backup_outcome {
  std::optional<backup_entry> newest;
  error failure{errc::ok, {}};
};

using backup_writer_actor = caf::typed_actor<
    /// Looks for the newest backup, and checks the key file. Records a
    /// change of the servers.
    caf::replies_to<at::read, backup_search>::with<backup_outcome>,
    /// Writes a backup, verifies it, and removes the oldest ones.
    caf::replies_to<at::save, backup_request>::with<backup_outcome>>;

struct backup_folder {
  std::unique_ptr<backup_store> store;
  std::string path;
  std::string key_file;   // empty: backups are not encrypted
  std::size_t retain = 0; // 0: all
  span interval{};
  bool has_random_node_id = false;

  // The ID under which this server writes during one term as the leader.
  std::string writer;
  std::uint64_t writer_term = 0;
  wall_ns writer_since = 0;
};

struct backup_writer_state {
  backup_writer_state() = default;
  static inline const char* name = "backup_writer";
  std::shared_ptr<backup_folder> folder;
};

using backup_writer_ptr =
    backup_writer_actor::stateful_pointer<backup_writer_state>;

/// Blocks while it works, so it is spawned detached.
backup_writer_actor::behavior_type
backup_writer(backup_writer_ptr self, std::shared_ptr<backup_folder> folder);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::backup_search)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::backup_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::backup_outcome)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::shared_ptr<praetor::actors::backup_folder>)
