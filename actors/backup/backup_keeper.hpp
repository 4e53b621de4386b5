#pragma once

#include "actors/backup/backup_report.hpp"
#include "actors/backup/backup_writer.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/server/server.hpp"

namespace praetor::actors {

/// Pause after a failure, unless the interval is shorter: a disk may have room
/// again, or be mounted, before the next backup is due.
inline constexpr span backup_retry = std::chrono::minutes(1);

using backup_keeper_actor = caf::typed_actor<
    /// This node became (true) or ceased to be (false) the leader.
    caf::reacts_to<at::lead, bool>,
    /// Checks what is due. Ignored unless the number is the latest timer's.
    caf::reacts_to<at::tick,
                   std::uint64_t>>::extend_with<backup_offer_listener>;

struct backup_keeper_parts {
  backup_keeper_parts() = default;
  cluster_client_actor cluster;
  backup_writer_actor writer;
  std::shared_ptr<shared_state> readers;
  std::shared_ptr<backup_reports> reports;
  clock* time = nullptr;
  std::optional<backup_exchange> exchange; // without it, nothing is copied
  backup_target target; // at first from this server's own settings
  /// A backup from before the cluster has its CA would restore no host.
  bool awaits_trust = false;
  std::function<wall_ns()> wall = wall_now;
};

struct backup_keeper_state : backup_keeper_parts {
  backup_keeper_state() = default;
  static inline const char* name = "backup_keeper";

  bool leads = false;
  bool is_busy = false;           // a backup is being made, or looked for
  std::uint64_t timers = 0;       // the number of the latest timer
  bool must_search_again = false; // the leadership changed while busy
  bool is_scheduled = false;      // `due` follows from the target's backups
  instant due{};                  // of the next backup
  instant next_search{};
  instant next_copy{};
  bool has_just_copied = false;      // a backup that is due goes next
  backup_context context;            // as of the latest search
  std::optional<backup_entry> saved; // from which the schedule continues
  backup_report report;
};

using backup_keeper_ptr =
    io::pinned_ptr<backup_keeper_actor, backup_keeper_state>;

/// On the leader: has a backup made whenever its newest one in the folder is as
/// old as the interval. So neither a restart nor another leader changes the
/// schedule. New cluster keys also cause a backup. On every server: records its
/// settings in the cluster's policy, reports whether it can comply with that,
/// and copies the backups of the other servers.
backup_keeper_actor::behavior_type
backup_keeper(backup_keeper_ptr self,
              std::shared_ptr<backup_keeper_parts> parts);

/// Spawns one on a server's loop.
void spawn_backup_keeper(caf::actor_system& system, io::loop& on,
                         const agent_config& config, const server& core,
                         std::shared_ptr<backup_reports> reports,
                         const std::string& server_id, io::carrier& carrier);

backup_servers servers_in_raft(const shared_state& shared);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::backup_keeper_parts>)
