#pragma once

// A server's storage quota in bytes; 0 in simulations, which have none.

#include <atomic>
#include <cstdint>

namespace praetor::actors {

struct quota_status {
  /// Set before actors start.
  std::uint64_t own = 0;
  /// The lowest of this server and the voters. Writer: `raft_peer`.
  std::atomic<std::uint64_t> lowest{0};
};

} // namespace praetor::actors
