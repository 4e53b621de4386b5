#pragma once

// The newest applied state and the present leadership, for readers on any
// thread. The state applier publishes after every batch, before it answers the
// writers of that batch: a client that was told of its write can read it.

#include "actors/base/shared_cell.hpp"
#include "protocol/base/time.hpp"
#include "storage/disk/disk.hpp"
#include "storage/state/store.hpp"

#include <atomic>
#include <memory>
#include <mutex>
#include <vector>

namespace praetor::actors {

using state_ptr = std::shared_ptr<const storage::state>;

/// A state that its reader keeps alive. It must have a name before it can be
/// accessed: references into a temporary would dangle at the end of the line if
/// a newer state was published meanwhile.
class held_state {
public:
  explicit held_state(state_ptr state) : state_(std::move(state)) {
    PRAETOR_ASSERT(state_);
  }

  const storage::state& operator*() const& { return *state_; }
  const storage::state& operator*() const&& = delete;
  const storage::state* operator->() const& { return state_.get(); }
  const storage::state* operator->() const&& = delete;
  const state_ptr& shared() const& { return state_; }
  state_ptr shared() && { return std::move(state_); }

private:
  state_ptr state_;
};

/// The leader and the servers' addresses, as the Raft peer publishes them.
struct leadership {
  bool leader_known = false;
  bool is_leader = false;     // this node leads, and its state has caught up
  node_id leader;             // empty if no leader is known
  std::uint64_t in_term = 0;  // the newest that is known here
  std::string leader_address; // "host:port" of its server port, or empty
  std::vector<std::string> peer_addresses; // of all servers, ours included
  /// The newest term whose election began with a transfer of leadership.
  std::uint64_t transfer_term = 0;
};

class published_state {
public:
  void publish(state_ptr state) {
    PRAETOR_ASSERT(state);
    std::vector<state_ptr> old; // let go of after the lock: it may be large
    std::lock_guard held(lock_);
    std::swap(newest_, state);
    std::swap(lent_, old);
    version_.fetch_add(1, std::memory_order_release);
  }
  held_state newest() const {
    std::lock_guard held(lock_);
    return held_state(newest_);
  }
  /// The newest state by a pointer with a count of its own. One copy of it
  /// stays here until the next state is published.
  state_ptr lend() const {
    std::lock_guard held(lock_);
    return lent_.emplace_back(
        newest_.get(), [kept = newest_](auto*) mutable { kept.reset(); });
  }
  std::uint64_t version() const {
    return version_.load(std::memory_order_acquire);
  }

  /// A server that leaves is taken out of Raft, and then hears of no leader.
  /// The last one goes on executing what this server is asked.
  void set_leadership(leadership now) {
    if (auto last = who_leads(); now.leader.empty() && is_leaving() &&
                                 last->leader_known && !last->is_leader)
      now = *last;
    if (now.leader_known)
      had_leader_.store(true, std::memory_order_release);
    is_leader_.store(now.is_leader, std::memory_order_release);
    leadership_.store(std::make_shared<const leadership>(std::move(now)));
  }
  /// As `who_leads()->is_leader`, without a lock.
  bool is_leader() const { return is_leader_.load(std::memory_order_acquire); }
  std::shared_ptr<const leadership> who_leads() const {
    return leadership_.load();
  }

  /// The names of all known datacenters: our own first, then the nearest.
  void set_datacenters(std::vector<std::string> names) {
    datacenters_.store(
        std::make_shared<const std::vector<std::string>>(std::move(names)));
  }
  std::shared_ptr<const std::vector<std::string>> datacenters() const {
    return datacenters_.load();
  }

  /// Whether a server of the cluster runs the first release, which cannot read
  /// every configuration entry, or did so less than a day ago
  /// (protocol/gossip/features.hpp).
  void set_older_servers(bool some) {
    older_servers_.store(some, std::memory_order_relaxed);
  }
  bool has_older_servers() const {
    return older_servers_.load(std::memory_order_relaxed);
  }

  /// Whether the servers have ACLs and apply them to what agents do on their
  /// own behalf (protocol/gossip/agent_tokens.hpp).
  void set_enforces_agent_tokens(bool enforces) {
    enforces_agent_tokens_.store(enforces, std::memory_order_relaxed);
  }
  bool enforces_agent_tokens() const {
    return enforces_agent_tokens_.load(std::memory_order_relaxed);
  }

  /// Whether a leader was ever known. Before that, the state may be empty.
  bool had_leader() const {
    return had_leader_.load(std::memory_order_acquire);
  }

  /// Called once the state here had all that was committed when the leader was
  /// asked. A server that has just joined has nothing yet.
  void set_caught_up() { caught_up_.store(true, std::memory_order_release); }
  /// Whether the state here may answer reads that may be stale. While no leader
  /// is known, an old state is better than none; an empty one is not.
  bool answers_stale_reads() const {
    return caught_up_.load(std::memory_order_acquire) ||
           (!who_leads()->leader_known && newest().shared()->applied > 0);
  }

  /// The room on the disk of the Raft log, and whether that is little.
  void set_disk_space(const storage::disk_space& room, bool is_nearly_full) {
    disk_free_.store(room.free, std::memory_order_relaxed);
    disk_total_.store(room.total, std::memory_order_relaxed);
    disk_nearly_full_.store(is_nearly_full, std::memory_order_relaxed);
  }
  storage::disk_space disk_space() const {
    return {disk_free_.load(std::memory_order_relaxed),
            disk_total_.load(std::memory_order_relaxed)};
  }
  bool is_disk_nearly_full() const {
    return disk_nearly_full_.load(std::memory_order_relaxed);
  }

  /// While its disk is full, a server that follows falls behind the leader.
  void set_disk_full(bool is_full) {
    disk_full_.store(is_full, std::memory_order_release);
  }
  /// The same holds while a write to its disk hangs.
  void set_disk_stalled(bool is_stalled) {
    disk_stalled_.store(is_stalled, std::memory_order_release);
  }
  bool is_disk_stalled() const {
    return disk_stalled_.load(std::memory_order_acquire);
  }
  /// Whether the leader had better answer in place of this server.
  bool falls_behind() const {
    if (!disk_full_.load(std::memory_order_acquire) && !is_disk_stalled() &&
        !is_leaving())
      return false;
    auto leads = who_leads();
    return leads->leader_known && !leads->is_leader;
  }

  /// From now on this server may miss what the others write.
  void set_leaving() { leaving_.store(true, std::memory_order_release); }
  bool is_leaving() const { return leaving_.load(std::memory_order_acquire); }

  /// A server that stops sends other agents to the remaining servers, and
  /// first answers the writes that it has taken from them.
  void set_draining() { draining_.store(true); }
  bool is_draining() const { return draining_.load(); }
  void count_remote_writes(int change) const { remote_writes_ += change; }
  bool has_remote_writes() const { return remote_writes_.load() > 0; }

  /// Until `end` no other server can lead, and a state that has applied
  /// `committed` may answer reads without asking the leader. `instant::max()`:
  /// no other server can ever lead; nothing: every read must ask.
  void set_lease(std::optional<instant> end, log_index committed) {
    auto until = end ? end->time_since_epoch().count() : no_lease;
    // In this order, readers that see the new lease see the new index, too.
    committed_.store(committed.value, std::memory_order_release);
    lease_end_.store(until, std::memory_order_release);
  }
  /// Whether a state that has applied this index may answer a read that must
  /// not be stale. `now` must be fresh: a lease is a promise about time.
  bool lease_covers(instant now, modify_index applied) const {
    auto until = lease_end_.load(std::memory_order_acquire);
    return now.time_since_epoch().count() < until &&
           applied >= committed_.load(std::memory_order_acquire);
  }
  /// Whether no other server can ever lead: then `?consistent` need not ask.
  bool rules_alone(modify_index applied) const {
    return lease_covers(instant::max() - span{1}, applied);
  }

  /// When the leader was last heard from.
  void set_contact(instant at) {
    contact_.store(at.time_since_epoch().count(), std::memory_order_relaxed);
  }
  instant last_contact() const {
    return instant(span(contact_.load(std::memory_order_relaxed)));
  }

private:
  static constexpr span::rep no_lease =
      instant::min().time_since_epoch().count();

  std::atomic<bool> is_leader_{false};
  std::atomic<bool> had_leader_{false};
  std::atomic<bool> caught_up_{false};
  std::atomic<bool> older_servers_{false};
  std::atomic<bool> enforces_agent_tokens_{false};
  std::atomic<bool> leaving_{false};
  std::atomic<bool> draining_{false};
  mutable std::atomic<int> remote_writes_{0};
  std::atomic<bool> disk_full_{false};
  std::atomic<bool> disk_stalled_{false};
  std::atomic<bool> disk_nearly_full_{false};
  std::atomic<std::uint64_t> disk_free_{0};
  std::atomic<std::uint64_t> disk_total_{0};
  mutable std::mutex lock_; // guards the next two
  state_ptr newest_ = std::make_shared<const storage::state>();
  mutable std::vector<state_ptr> lent_;
  std::atomic<std::uint64_t> version_{0};
  shared_cell<leadership> leadership_{std::make_shared<const leadership>()};
  shared_cell<std::vector<std::string>> datacenters_{
      std::make_shared<const std::vector<std::string>>()};
  std::atomic<span::rep> lease_end_{no_lease};
  std::atomic<std::uint64_t> committed_{0};
  std::atomic<span::rep> contact_{0};
};

/// One thread's reader. A read without a change in between touches nothing that
/// other threads write. The reader does not own the state that it saw last: it
/// may not be asked again for days.
class state_reader {
public:
  explicit state_reader(std::shared_ptr<const published_state> from)
      : from_(std::move(from)) {}

  held_state newest() {
    auto version = from_->version();
    auto state = version == version_ ? seen_.lock() : nullptr;
    if (!state) {
      // Lent after the version was read, so the state is never older than it.
      seen_ = state = from_->lend();
      version_ = version;
    }
    return held_state(std::move(state));
  }
  const published_state& source() const { return *from_; }
  const std::shared_ptr<const published_state>& shared_source() const {
    return from_;
  }

private:
  std::shared_ptr<const published_state> from_;
  std::weak_ptr<const storage::state> seen_;
  std::uint64_t version_ = 0;
};

} // namespace praetor::actors
