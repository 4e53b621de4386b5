#pragma once

// This node's view of Raft: the leader, the read lease and the last leader
// contact. Any thread can read it.
//
// Writer: `raft_peer`. On a follower, `leader_client` calls `set_caught_up` and
// `set_relayed_index`. `member_reconciler` reports other generations. A client
// agent has no Raft peer; its `server_client` sets the server addresses, and
// the last contact with a current server.

#include "actors/base/shared_cell.hpp"
#include "actors/messages/server_list.hpp"
#include "protocol/base/ids.hpp"
#include "protocol/base/time.hpp"
#include "protocol/raft/generation.hpp"

#include <algorithm>
#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace praetor::actors {

/// The current leader and the addresses of the servers.
struct leadership {
  bool leader_known = false;
  bool is_leader = false;     // this node leads, and its state has caught up
  node_id leader;             // empty if no leader is known
  std::uint64_t in_term = 0;  // the highest term that this node has seen
  std::string leader_address; // "host:port" of its server port, or empty
  std::vector<std::string> peer_addresses; // of all servers, including this one
  /// The highest term whose election was started by a leadership transfer.
  std::uint64_t transfer_term = 0;

  struct server {
    std::string name; // this and the address are empty until it has connected
    std::string address;
    bool is_in_raft = false;
    bool is_voter = false;
  };
  /// The Raft configuration, and other servers that have connected over RPC.
  /// Empty on a client agent.
  std::map<node_id, server> servers = {};

  /// True if another server is known to be the leader.
  bool has_remote_leader() const { return leader_known && !is_leader; }
};

/// A server counts as backlogged once a committed entry has waited this long.
inline constexpr span apply_lag_max = std::chrono::seconds(1);
/// Waiting clients learn that their server is behind after this time. An
/// ordinary election is over sooner.
inline constexpr span replica_grace = std::chrono::seconds(2);
/// Stands for the unknown time at which the state of a previous run was
/// current. The steady clock may have just started.
inline constexpr instant before_restart = instant{} - std::chrono::days(30);

class raft_status {
public:
  void set_leadership(leadership current) {
    if (current.leader_known)
      had_leader_.store(true, std::memory_order_release);
    is_leader_.store(current.is_leader, std::memory_order_release);
    leadership_.store(std::make_shared<const leadership>(std::move(current)));
  }
  std::shared_ptr<const leadership> current_leadership() const {
    return leadership_.load();
  }
  /// Equals `current_leadership()->is_leader`, but takes no lock.
  bool is_leader() const { return is_leader_.load(std::memory_order_acquire); }
  /// True once any leader has been known. Until then the state may be empty.
  bool had_leader() const {
    return had_leader_.load(std::memory_order_acquire);
  }

  /// The generation of the log, which is final once that has an entry.
  void set_generation(std::uint64_t generation) {
    generation_.store(generation, std::memory_order_relaxed);
    has_log_.store(true, std::memory_order_release);
  }
  std::optional<std::uint64_t> generation() const {
    if (!has_log_.load(std::memory_order_acquire))
      return std::nullopt;
    return generation_.load(std::memory_order_relaxed);
  }

  /// A server that a later generation has superseded takes no part in Raft, and
  /// serves no data.
  void set_superseded(bool is_superseded) { is_superseded_ = is_superseded; }
  bool is_superseded() const {
    return is_superseded_.load(std::memory_order_relaxed);
  }

  /// The live servers in the gossip pool that have another log.
  void set_foreign_servers(server_list servers) {
    foreign_servers_.store(
        std::make_shared<const server_list>(std::move(servers)));
  }
  std::shared_ptr<const server_list> foreign_servers() const {
    return foreign_servers_.load();
  }

  void set_server_homes(raft::server_homes homes) {
    server_homes_.store(
        std::make_shared<const raft::server_homes>(std::move(homes)));
  }
  std::shared_ptr<const raft::server_homes> server_homes() const {
    return server_homes_.load();
  }

  /// Records that the local state has reached a commit index reported by the
  /// leader. The flag is never cleared.
  void set_caught_up() { caught_up_.store(true, std::memory_order_release); }
  bool has_caught_up() const {
    return caught_up_.load(std::memory_order_acquire);
  }

  /// The end of the log when this server started. A server applies only what it
  /// has saved, so no earlier run has served a later state. Set before actors
  /// start.
  void set_recovered_index(modify_index index) { recovered_index_ = index; }
  modify_index recovered_index() const { return recovered_index_; }

  /// The index of the leader's state in the latest response that this server
  /// has relayed as a lagging follower; 0 once its own state has reached it.
  void set_relayed_index(modify_index index) {
    relayed_index_.store(index, std::memory_order_release);
  }
  modify_index relayed_index() const {
    return relayed_index_.load(std::memory_order_acquire);
  }

  /// Publishes the leader lease: no other server can become leader before
  /// `end`. A sole voter passes `instant::max()`, and a server without a lease
  /// passes `std::nullopt`.
  void set_lease(std::optional<instant> end, log_index commit_index) {
    auto end_ticks = end ? end->time_since_epoch().count() : no_lease;
    // The index goes first: a reader that sees the new lease must see it too.
    commit_index_.store(commit_index.value, std::memory_order_release);
    lease_end_.store(end_ticks, std::memory_order_release);
    if (end && *end != instant::max())
      last_lease_end_.store(end_ticks, std::memory_order_relaxed);
  }
  /// True if the lease lets a snapshot at index `applied` serve a read in the
  /// default consistency mode. A cached `now` could hide an expired lease.
  bool lease_covers(instant now, modify_index applied) const {
    auto end_ticks = lease_end_.load(std::memory_order_acquire);
    return now.time_since_epoch().count() < end_ticks &&
           applied >= commit_index_.load(std::memory_order_acquire);
  }
  /// True if this server is the sole voter and `applied` has reached the commit
  /// index. A `?consistent` read then needs no confirmation by a quorum.
  bool permanent_lease_covers(modify_index applied) const {
    return lease_covers(instant::max() - span{1}, applied);
  }

  /// Records when the last AppendEntries message arrived from the leader.
  void set_last_contact(instant time) {
    last_contact_.store(time.time_since_epoch().count(),
                        std::memory_order_relaxed);
  }
  instant last_contact() const {
    return instant(span(last_contact_.load(std::memory_order_relaxed)));
  }
  /// When this server's state was last known to be current. That is no later
  /// than its last contact with a leader, or the end of its own latest lease.
  instant last_current() const {
    if (recovered_index_ > 0 && !had_leader())
      return before_restart;
    instant lease_end(span(last_lease_end_.load(std::memory_order_relaxed)));
    return std::min(std::max(last_contact(), lease_end), complete_at());
  }

  /// How old a stale read is, for `max_stale` and `X-Consul-LastContact`.
  span age(instant now) const {
    auto current_at = last_current();
    // A leader without a lease may already have a successor.
    if (is_leader())
      current_at = lease_covers(now, UINT64_MAX) && is_current(now)
                       ? now
                       : complete_at();
    return now - std::min(current_at, now);
  }

  /// Publishes the result of `raft::freshness`, and the age up to which the
  /// server counts as current.
  void set_complete_at(std::optional<instant> time, span lag_max) {
    complete_at_.store(time.value_or(instant::max()));
    current_until_.store(time ? *time + lag_max : instant::min());
  }
  /// `instant::max()` while it is unknown.
  instant complete_at() const { return complete_at_.load(); }
  /// Whether the state has all that a leader had committed a moment ago.
  bool is_current(instant now) const { return now < current_until_.load(); }

  /// The listener is called on the Raft thread when this server has stopped
  /// following the log, and now and then while that lasts.
  void add_lag_listener(std::function<void()> listener) const {
    const std::scoped_lock lock(listeners_mutex_);
    lag_listeners_.push_back(std::move(listener));
  }
  void notify_of_lag() const {
    const std::scoped_lock lock(listeners_mutex_);
    for (const auto& listener : lag_listeners_)
      listener();
  }

  /// How long the oldest committed entry has been waiting to be applied.
  void set_apply_lag(span lag) {
    apply_lag_.store(lag, std::memory_order_relaxed);
  }
  span apply_lag() const { return apply_lag_.load(std::memory_order_relaxed); }
  bool is_backlogged() const { return apply_lag() >= apply_lag_max; }

private:
  static constexpr span::rep no_lease =
      instant::min().time_since_epoch().count();

  shared_cell<leadership> leadership_{std::make_shared<const leadership>()};
  std::atomic<bool> is_leader_{false};
  std::atomic<bool> had_leader_{false};
  std::atomic<bool> caught_up_{false};
  std::atomic<bool> has_log_{false};
  std::atomic<std::uint64_t> generation_{0};
  std::atomic<bool> is_superseded_{false};
  shared_cell<server_list> foreign_servers_{
      std::make_shared<const server_list>()};
  shared_cell<raft::server_homes> server_homes_{
      std::make_shared<const raft::server_homes>()};
  modify_index recovered_index_ = 0;
  std::atomic<modify_index> relayed_index_{0};
  std::atomic<span::rep> lease_end_{no_lease};
  std::atomic<std::uint64_t> commit_index_{0};
  std::atomic<span::rep> last_lease_end_{0};
  std::atomic<span::rep> last_contact_{0};
  std::atomic<span> apply_lag_{span{}};
  std::atomic<instant> complete_at_{instant::max()};
  std::atomic<instant> current_until_{instant::max()};
  mutable std::mutex listeners_mutex_;
  mutable std::vector<std::function<void()>> lag_listeners_;
};

} // namespace praetor::actors
