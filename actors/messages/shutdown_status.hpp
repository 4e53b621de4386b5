#pragma once

// The progress of a graceful shutdown. Any thread can read it.
//
// Writers: node/ending.cpp sets the two flags, which are never cleared.
// `rotation_driver` drains a server that is being revoked.
// `rpc_server` counts the writes that the shutdown waits for.

#include <atomic>

namespace praetor::actors {

class shutdown_status {
public:
  void set_leaving() { leaving_.store(true, std::memory_order_release); }
  /// True once the node has begun to leave the cluster. A leaving server may
  /// no longer receive log entries.
  bool is_leaving() const { return leaving_.load(std::memory_order_acquire); }

  void set_draining() { draining_.store(true); }
  /// True once this server redirects RPCs, or any node closes its connections.
  bool is_draining() const { return draining_.load(); }

  /// Adjusts the number of forwarded writes in progress. A write is counted
  /// before `is_draining` is checked. Both use sequentially consistent order,
  /// so the write is either redirected or seen by `has_remote_writes`. The
  /// function is const because request handlers have only const access.
  void count_remote_writes(int change) const { remote_writes_ += change; }
  bool has_remote_writes() const { return remote_writes_.load() > 0; }

private:
  std::atomic<bool> leaving_{false};
  std::atomic<bool> draining_{false};
  mutable std::atomic<int> remote_writes_{0};
};

} // namespace praetor::actors
