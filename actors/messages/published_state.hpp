#pragma once

// The newest applied state, as an immutable snapshot that any thread can read.
//
// Writer: `state_applier`, or `server_client` on a client agent. The applier
// publishes each batch before the writes in it are acknowledged, so a client
// always reads its own writes.

#include "storage/state/topic_indexes.hpp"

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

namespace praetor::actors {

using state_ptr = std::shared_ptr<const storage::state>;

/// Keeps a snapshot alive while it is read. Dereferencing a temporary does not
/// compile: the reference would dangle once a newer snapshot is published.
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

class published_state {
public:
  void publish(state_ptr state) {
    PRAETOR_ASSERT(state);
    // Freeing a large snapshot is slow, so it happens after the unlock.
    std::vector<state_ptr> outdated;
    std::lock_guard guard(mutex_);
    std::swap(newest_, state);
    std::swap(lent_, outdated);
    version_.fetch_add(1, std::memory_order_release);
  }
  held_state newest() const {
    std::lock_guard guard(mutex_);
    return held_state(newest_);
  }
  /// Returns the newest snapshot with a separate reference count, so that
  /// threads do not contend for a common one. Weak pointers to the result stay
  /// valid until the next `publish`.
  state_ptr lend() const {
    std::lock_guard guard(mutex_);
    return lent_.emplace_back(
        newest_.get(), [owner = newest_](auto*) mutable { owner.reset(); });
  }
  /// The number of snapshots published so far.
  std::uint64_t version() const {
    return version_.load(std::memory_order_acquire);
  }

  // Other writes are applied among the parts of a restore, so only the applier
  // sees the state that the last part replaces.

  /// Makes `note_replaced` retain the state for this restore.
  void await_restore(const std::string& id) const {
    std::lock_guard guard(mutex_);
    replaced_.try_emplace(id);
  }
  void note_replaced(const std::string& id, const storage::state& state) {
    std::lock_guard guard(mutex_);
    if (auto awaited = replaced_.find(id); awaited != replaced_.end())
      awaited->second = std::make_shared<const storage::state>(state);
  }
  /// Ends the wait. Null if the last part has not been applied here.
  state_ptr take_replaced(const std::string& id) const {
    std::lock_guard guard(mutex_);
    auto awaited = replaced_.extract(id);
    return awaited ? std::move(awaited.mapped()) : nullptr;
  }

  /// Covers at least the changes in the published snapshots.
  storage::topic_indexes topics;

private:
  mutable std::mutex mutex_; // guards `newest_`, `lent_` and `replaced_`
  state_ptr newest_ = std::make_shared<const storage::state>();
  mutable std::vector<state_ptr> lent_;
  mutable std::map<std::string, state_ptr> replaced_; // by restore ID
  std::atomic<std::uint64_t> version_{0};
};

/// One thread's access to a `published_state`. It takes no lock while the
/// snapshot is unchanged. It caches only a weak pointer, so an idle reader does
/// not keep an old snapshot in memory.
class state_reader {
public:
  explicit state_reader(std::shared_ptr<const published_state> source)
      : source_(std::move(source)) {}

  held_state newest() {
    auto version = source_->version();
    auto state = version == version_ ? cached_.lock() : nullptr;
    if (!state) {
      // The version was read first, so the snapshot is at least that recent.
      cached_ = state = source_->lend();
      version_ = version;
    }
    return held_state(std::move(state));
  }
  const std::shared_ptr<const published_state>& source() const {
    return source_;
  }

private:
  std::shared_ptr<const published_state> source_;
  std::weak_ptr<const storage::state> cached_;
  std::uint64_t version_ = 0;
};

} // namespace praetor::actors
