#pragma once

#include "actors/backup/backup_exchange.hpp"
#include "actors/backup/backup_plan.hpp"
#include "actors/backup/backup_store.hpp"
#include "actors/messages/interfaces.hpp"
#include "http/records/operator/snapshot_archive.hpp"
#include "protocol/base/backup_retention.hpp"

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

namespace praetor::actors {

backup_label backup_label_of(const storage::state& contents);

/// Reads a backup again, and checks that it is the expected archive.
status verify_written_backup(const http::range_source& written,
                             const http::backup_keys& keys,
                             const http::archive_facts& expected);

/// A state that is to become a backup. Local.
struct backup_request {
  state_ptr state;
  std::uint64_t in_term = 0;
  wall_ns now = 0;
  backup_context cluster;
};

/// A search for the newest backup up to `time_max`. Local.
struct backup_search {
  backup_request current; // a follower only tests its access
  wall_ns time_max = 0;
};

/// What is in the folder now, or why that is not known. Local.
struct backup_outcome {
  std::optional<backup_entry> newest;
  error failure{errc::ok, {}};
  backup_plan plan = {};
  std::string fallback_cause = {}; // why the target is the plan's fallback
  std::string unreadable = {};     // describes the backups whose key is missing
  std::size_t unencrypted = 0;     // backups, although there is a key
};

/// One step towards having the backups of the other servers. Local.
struct copy_request {
  backup_request current;
  backup_target target;
  std::vector<backup_holder> holders;
};

/// Local.
struct copy_outcome {
  backup_offer offer;
  std::string failure;
  std::size_t uncopied = 0; // backups that no other server has
  bool has_more = false;    // another step may copy more
};

using backup_writer_actor = caf::typed_actor<
    /// Looks for the newest backup, and checks the key file. Records a
    /// change of the servers.
    caf::replies_to<at::read, backup_search>::with<backup_outcome>,
    /// Writes a backup, verifies it, and removes the oldest ones.
    caf::replies_to<at::save, backup_request>::with<backup_outcome>,
    /// See `copy_backups`.
    caf::replies_to<at::sync, copy_request>::with<copy_outcome>>;

struct backup_writer_parts {
  backup_settings settings;
  std::string server_id;
  std::string data_dir;
  bool has_random_node_id = false;
  std::function<std::unique_ptr<backup_store>(const std::string&)> open =
      open_backup_store;
  backup_key_reader read_keys = http::read_backup_keys;
};

struct backup_folder {
  std::unique_ptr<backup_store> store;
  std::optional<wall_ns> tested_at; // the last successful test of a write

  // The ID under which this server saves or copies backups during one term.
  std::string writer;
  std::uint64_t writer_term = 0;
  wall_ns writer_since = 0;

  struct failed_copy {
    wall_ns at = 0;
    std::string problem;
  };
  /// By the backup's time and the secret of the offer.
  std::map<std::pair<wall_ns, std::string>, failed_copy> failed_copies;
  /// The backups that have been here. One that the operator deletes is not
  /// copied again, or it could never be deleted from all servers.
  backup_times held;
};

struct backup_writer_state : backup_writer_parts {
  backup_writer_state() = default;
  static inline const char* name = "backup_writer";
  std::map<std::string, backup_folder> folders; // by path
};

backup_folder& open_folder(backup_writer_state& state, const std::string& path);

/// Lists the target, and chooses its writer ID. A follower that has no backups
/// there takes `leader_writer`, and has no ID while that is empty.
result<backup_inventory> take_inventory(backup_writer_state& state,
                                        const backup_target& target,
                                        const backup_request& request,
                                        const std::string& leader_writer = {});

/// Creates the backup's hidden files, and then calls `write`.
result<std::uint64_t>
add_backup(const backup_folder& in, const backup_entry& backup,
           const backup_servers& servers,
           const std::function<result<std::uint64_t>()>& write);

status remove_backup_files(const backup_folder& in,
                           const std::vector<std::string>& names);

/// Checks the checksums and the framing, or else tries a restore into memory.
result<http::archive_facts> verify_backup(const http::range_source& written,
                                          const http::backup_keys& keys,
                                          bool is_restored);

using backup_writer_ptr =
    backup_writer_actor::stateful_pointer<backup_writer_state>;

/// Blocks while it works, so it is spawned detached.
backup_writer_actor::behavior_type
backup_writer(backup_writer_ptr self,
              std::shared_ptr<backup_writer_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::backup_search)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::backup_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::backup_outcome)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::copy_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::copy_outcome)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::backup_writer_parts>)
