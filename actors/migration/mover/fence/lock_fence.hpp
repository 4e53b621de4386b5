#pragma once

// Holds every key in Consul that is used as a lock in praetor, and closes every
// semaphore. This works without ACLs. The session has no TTL and no checks, and
// belongs to a node without an agent, so it outlasts restarts and the bridge.
// Consul rejects a late request once a rollback has removed the session.

#include "actors/migration/mover/round.hpp"

#include <set>

namespace praetor::actors {

class lock_fence {
public:
  /// Locks that are free stay fenced while there are fewer than this in all.
  static constexpr std::size_t free_locks_max = 10'000;

  /// Sets or extends the fence. `index` is that of Consul's keys and sessions.
  status update(mover_round& round, modify_index index);
  /// Makes the next update repair the keys that clients have changed.
  void verify(const storage::state& consul);
  /// The number of locks that are held in `local`, but not yet by the fence.
  std::size_t unfenced_locks(const storage::state& local) const;

private:
  void find_locks(const storage::state& local);
  status find_session(mover_round& round);
  status hold(const mover_round& round, const model::kv_entry& lock) const;
  status drop_free_locks(const mover_round& round);

  storage::state seen_; // only the keys
  std::map<std::string, storage::kv_table::entry_ptr> locks_;
  std::set<std::string> pending_; // keys of `locks_`
  std::string session_;
  modify_index session_checked_at_ = 0;
};

/// Deletes the `.lock` keys that a fence has closed. The next contender creates
/// them again with its limit.
status reopen_semaphores(const mover_round& round,
                         const storage::state& consul);

} // namespace praetor::actors
