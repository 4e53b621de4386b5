#pragma once

#include "protocol/base/time.hpp"

#include <cstdint>

namespace praetor::actors {

/// When to write a snapshot, and how many entries to keep in the log before it.
struct snapshot_rules {
  /// Entries since the last snapshot that make another one due (Consul's
  /// default).
  std::uint64_t entries = 16384;
  /// Up to this many entries, the log must also be as large as the last
  /// snapshot. Beyond, replaying small entries would delay a restart too much.
  std::uint64_t postponed_entries_max = 500'000;
  /// Time between two snapshots, unless the log outgrows the limit below: a
  /// snapshot costs as much as the whole state, however few entries are new.
  span interval = std::chrono::seconds(30);
  /// Bytes of entries since the last snapshot that make another one due at
  /// once, unless that snapshot was larger still. A restart reads all of them.
  std::uint64_t log_bytes_max = std::uint64_t{64} << 20;
  /// Entries before the snapshot that stay in the log, so that followers which
  /// are a little behind need no snapshot.
  std::uint64_t trailing = 10240;
  /// Limits the size of those entries, unless the snapshot is larger. Beyond
  /// that, sending the snapshot is cheaper.
  std::uint64_t trailing_bytes = std::uint64_t{128} << 20;
};

} // namespace praetor::actors
