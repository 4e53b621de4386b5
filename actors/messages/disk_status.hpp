#pragma once

// The health of the disk that holds the Raft log. Any thread can read it.
//
// Writer: `raft_peer`.

#include "storage/disk/disk.hpp"

#include <atomic>
#include <cstdint>

namespace praetor::actors {

class disk_status {
public:
  void set_space(const storage::disk_space& space, bool is_nearly_full) {
    free_bytes_.store(space.free, std::memory_order_relaxed);
    total_bytes_.store(space.total, std::memory_order_relaxed);
    nearly_full_.store(is_nearly_full, std::memory_order_relaxed);
  }
  storage::disk_space space() const {
    return {free_bytes_.load(std::memory_order_relaxed),
            total_bytes_.load(std::memory_order_relaxed)};
  }
  bool is_nearly_full() const {
    return nearly_full_.load(std::memory_order_relaxed);
  }

  void set_full(bool is_full) {
    full_.store(is_full, std::memory_order_release);
  }
  /// True while appends to the log fail for lack of space.
  bool is_full() const { return full_.load(std::memory_order_acquire); }

  void set_stalled(bool is_stalled) {
    stalled_.store(is_stalled, std::memory_order_release);
  }
  /// True while a write to the log hangs.
  bool is_stalled() const { return stalled_.load(std::memory_order_acquire); }

  /// The server is not current, because committed entries wait for the disk.
  void set_slow(bool is_slow) { slow_.store(is_slow); }
  bool is_slow() const { return slow_.load(); }

  /// Committed entries wait for a write that has already taken unusually long.
  void set_delays_commits(bool delays) { delays_commits_.store(delays); }
  bool delays_commits() const { return delays_commits_.load(); }

  void count_read_failure() { ++read_failures_; }
  std::uint64_t read_failures() const { return read_failures_; }

  void set_snapshot_failing(bool is_failing) { snapshot_failing_ = is_failing; }
  /// True if the last attempt to write a Raft snapshot has failed.
  bool is_snapshot_failing() const { return snapshot_failing_; }

private:
  std::atomic<std::uint64_t> free_bytes_{0};
  std::atomic<std::uint64_t> total_bytes_{0};
  std::atomic<bool> nearly_full_{false};
  std::atomic<bool> full_{false};
  std::atomic<bool> stalled_{false};
  std::atomic<bool> slow_{false};
  std::atomic<bool> delays_commits_{false};
  std::atomic<bool> snapshot_failing_{false};
  std::atomic<std::uint64_t> read_failures_{0};
};

} // namespace praetor::actors
