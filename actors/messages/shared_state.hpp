#pragma once

// The objects that a node's actors read without sending a message. The header
// of each member names its writer. The functions here are the rules that
// depend on more than one member.

#include "actors/messages/disk_status.hpp"
#include "actors/messages/enrollment_status.hpp"
#include "actors/messages/gossip_status.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/messages/published_state.hpp"
#include "actors/messages/quota_status.hpp"
#include "actors/messages/raft_status.hpp"
#include "actors/messages/shutdown_status.hpp"
#include "actors/messages/trigger_times.hpp"

#include <atomic>
#include <memory>

namespace praetor::actors {

class metrics_registry;
struct empty_lookup_board;
std::shared_ptr<empty_lookup_board> make_empty_lookup_board();

struct shared_state {
  published_state state;
  raft_status raft;
  disk_status disk;
  quota_status quota;
  gossip_status gossip;
  shutdown_status shutdown;
  mutable enrollment_status enrollment;
  mutable job_board jobs;
  mutable trigger_times triggers;
  std::shared_ptr<empty_lookup_board> empty_lookups = make_empty_lookup_board();
  /// A gauge that the `blocking_queries` actors of all loops update.
  mutable std::atomic<std::uint64_t> blocked_queries{0};
  /// Counted since the start by the threads that read history files. Null
  /// without such files. Set before actors start.
  std::shared_ptr<const std::atomic<std::uint64_t>> damaged_history_files;
  /// Null unless Prometheus or a sink is configured. Set before actors start.
  std::shared_ptr<metrics_registry> metrics;

  /// Publishes a leadership change. A leaving follower is removed from the Raft
  /// configuration and then loses its leader. It retains the last known leader
  /// instead, so that it can still forward requests.
  void update_leadership(leadership current) {
    if (current.leader.empty() && shutdown.is_leaving())
      if (auto last = raft.current_leadership(); last->has_remote_leader())
        current = *last;
    raft.set_leadership(std::move(current));
  }

  /// True if the local state may serve `?stale` reads, for which it must not be
  /// older than any that this server has served. A server must catch up first.
  /// Without a leader, it is enough to have applied the whole recovered log.
  bool can_serve_stale_reads() const {
    if (raft.relayed_index() > 0 || raft.is_superseded())
      return false;
    return raft.has_caught_up() ||
           (!raft.current_leadership()->leader_known &&
            state.newest().shared()->applied >=
                std::max<modify_index>(raft.recovered_index(), 1));
  }

  /// True on a follower that cannot keep up with the log, because its disk is
  /// full, stalled or slow, or because it is leaving. It forwards reads to the
  /// leader.
  bool is_lagging_follower() const {
    return (disk.is_full() || disk.is_stalled() || disk.is_slow() ||
            shutdown.is_leaving()) &&
           raft.current_leadership()->has_remote_leader();
  }

  /// The condition by which client agents choose their server. All servers
  /// apply the same commands, so a short backlog does not count.
  bool is_current(instant now) const {
    return raft.is_current(now - std::min(raft.apply_lag(), replica_grace)) &&
           !is_lagging_follower() && !shutdown.is_draining() &&
           !raft.is_superseded();
  }
};

/// Returns a pointer to `shared->state` that keeps `shared` alive, for code
/// that needs nothing but snapshots.
inline std::shared_ptr<published_state>
published_state_of(const std::shared_ptr<shared_state>& shared) {
  return {shared, &shared->state};
}

} // namespace praetor::actors
