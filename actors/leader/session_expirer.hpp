#pragma once

#include "actors/base/clock.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/raft/ttl_clock_file.hpp"
#include "actors/runtime/loop.hpp"
#include "protocol/base/fair/fair_queue.hpp"

#include <deque>
#include <set>

namespace praetor::actors {

/// A session ends this many TTLs after its last renewal: never before one TTL,
/// and late enough to tolerate a pause (Consul's factor; clients rely on it).
inline constexpr int session_ttl_factor = 2;

/// Tombstones are normally kept this long (Consul's default). They prevent the
/// index of a prefix from going back between two polls of a client.
inline constexpr span tombstone_age_max = std::chrono::minutes(15);
/// How often old ones are deleted, which bounds how much longer they are kept.
inline constexpr span tombstone_tick = std::chrono::minutes(1);
/// The most that one entry of the log deletes: some milliseconds of work.
inline constexpr std::size_t tombstones_per_step = 1000;
/// A recursive delete leaves one tombstone per key. Beyond this number, which
/// takes about 6 MiB, they are reaped at the lower age.
inline constexpr std::size_t many_tombstones = 65'536;
inline constexpr span tombstone_age_min = std::chrono::minutes(5);

/// The expiries that are being committed at once. Raft's messages queue behind
/// proposals, and a session that waits for its turn can still be renewed.
inline constexpr std::size_t expiries_in_flight_max = 256;

/// On the leader: ends sessions whose TTL has run out, and refuses locks during
/// the lock delay that follows a session's end. Only the timers are here; the
/// end of a session goes through the log. So does that of keys and sessions
/// whose end is in the state (time_limits.hpp). It also proposes, one at a
/// time, the writes whose cost depends on one another
/// (storage/state/mesh/expansions.hpp).
struct session_expirer_state {
  session_expirer_state() = default;
  static inline const char* name = "session_expirer";

  raft_peer_actor raft;
  std::shared_ptr<const shared_state> readers;
  clock* time = nullptr;
  bool leads = false;
  struct expiry {
    timer_id timer;
    instant due;
  };
  std::map<session_id, expiry> expiries;
  /// Sessions whose end was proposed in this term. They cannot be renewed,
  /// because even a proposal that has failed may still be committed.
  std::set<session_id> expiring;
  std::size_t expiries_in_flight = 0;
  std::deque<session_id> overdue;         // wait for one of those to finish
  std::map<std::string, instant> delayed; // key -> when it may be locked again
  /// The newest index at each tick, as long as its tombstones are kept.
  std::deque<modify_index> kept;
  /// The same for the last `model::floor_memory`.
  std::deque<modify_index> floor_indexes;
  /// The floors at each tick of the last `model::floor_decay_delay`.
  std::deque<std::shared_ptr<const storage::floor_table>> earlier_floors;
  std::size_t shrinks_in_flight = 0;

  /// The time of day of the system; none: the time of `time`.
  std::function<wall_ns()> wall;
  raft::ttl_clock ttl_time;
  ttl_clock_file ttl_file;
  instant reading_due{};        // when the log gets `ttl_time` at the latest
  std::size_t ttls_pending = 0; // proposed, and not in the state yet
  std::optional<wall_ns> next_end;
  timer_id end_timer;
  bool is_ending = false; // a proposal is under way

  /// Exact sessions whose clients wait for this server to apply a renewal.
  struct pending_renewal {
    std::size_t requests = 0;
    instant proposed_at;
  };
  std::map<session_id, pending_renewal> renewals;
  /// Exact sessions whose renewals arrived while this server, as the new
  /// leader, was still applying the earlier terms.
  std::set<session_id> early_renewals;
  storage::limit_table exact_sessions;               // as of the last update
  decltype(storage::state::restored) last_restore{}; // likewise

  /// Each starts one write; the first is in progress. Their senders wait, so
  /// the limits on connections bound the queue.
  fair_queue<std::function<void()>> serial_writes;
};

using session_expirer_ptr =
    io::pinned_ptr<session_expirer_actor, session_expirer_state>;

/// Logs a failure to do `what`, and calls `then` after a success.
void propose_quietly(session_expirer_ptr self, const model::command& command,
                     const char* what, std::function<void()> then = {});

/// The update, if it concerns sessions, locks, TTLs or floors.
std::optional<state_update> select_for_expirer(const state_update& update);

/// `last` is the index at which the log ended when the server started.
session_expirer_actor::behavior_type
session_expirer(session_expirer_ptr self, raft_peer_actor raft,
                std::shared_ptr<shared_state> readers, clock* time,
                std::function<wall_ns()> wall, std::string ttl_clock_path,
                log_index last);

} // namespace praetor::actors
