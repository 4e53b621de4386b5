#pragma once

// The settings and limits of one Raft server.

#include "protocol/base/ids.hpp"
#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"
#include "protocol/raft/configuration.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace praetor::raft {

/// The memory of an entry beside its bytes. It counts towards all limits in
/// bytes, so that a flood of empty proposals reaches them too.
inline constexpr std::size_t entry_overhead = 64;

/// A leader's lease ends earlier than its followers may vote, by the election
/// timeout divided by this: a margin for clocks that run at different rates.
inline constexpr int lease_margin_divisor = 10;

/// While a follower is sent a snapshot, the log keeps at most this many entries
/// for it. Without any it would need the next snapshot at once; without a limit
/// a follower that hangs would fill the memory.
inline constexpr std::uint64_t held_for_snapshot_max = 1u << 20;
/// For a follower that is catching up, the log retains this many times the
/// bytes that it retains for one that is down.
inline constexpr std::uint64_t catch_up_bytes_factor = 8;

/// Evicted entries are loaded for a follower only while fewer appends than this
/// are unacknowledged, so that a slow follower does not bring the log back into
/// memory.
inline constexpr std::size_t loaded_in_flight_max = 4;

/// A leader whose disk completes no write in time for this long, while the
/// other disks do, transfers leadership. A single stall of 1.5 s causes no
/// election.
inline constexpr span disk_stall_max = std::chrono::milliseconds(1600);
/// A write is late if the followers have committed it this much earlier,
inline constexpr span disk_lag_min = std::chrono::milliseconds(200);
/// and their disks are clearly better if they need this fraction of that lead.
inline constexpr int disk_lag_divisor = 6;
/// Shared storage stalls and resumes on all servers at about the same time. A
/// leader's disk may resume this much later than the others.
inline constexpr span disk_resume_skew = std::chrono::milliseconds(100);

struct settings {
  node_id self;
  /// The voters where the recovered log begins: those of the newest snapshot,
  /// else those that the operator names. Sorted, without doubles. A server that
  /// waits to be added has no voters and itself as the only non-voter.
  std::vector<node_id> voters;
  /// The minimum election timeout; each one is drawn from [this, twice this)
  /// (paper, section 5.2).
  span election_timeout{};
  /// The time between two heartbeats; well below the election timeout.
  span heartbeat{};
  /// The limit of all uncommitted entries together.
  std::size_t uncommitted_bytes_max = 0;
  std::size_t proposal_bytes_max = 0;

  /// The non-voters where the recovered log begins.
  std::vector<node_id> nonvoters = {};
  /// The limits of one append: a larger one would delay the heartbeats behind
  /// it. A single entry goes however large it is.
  std::size_t append_bytes_max = 1u << 20;
  std::size_t append_entries_max = 4096;
  /// Unacknowledged appends to one follower: enough to use a link with a high
  /// latency.
  std::size_t in_flight_max = 64;
  /// Entries that stay in the log although a snapshot covers them, for
  /// followers that lag a little.
  std::uint64_t trailing_entries = 0;
  /// A non-voter that lacks more entries is not promoted: as a voter it could
  /// delay every commit until it has caught up (thesis, section 4.2.1).
  std::uint64_t promotion_lag_max = 1024;
  /// The limit of waiting reads.
  std::size_t reads_max = 1u << 16;
  /// Beyond this size, the data of applied entries is evicted from memory. A
  /// shell that sets it must serve `output::load`.
  std::uint64_t resident_bytes_max = UINT64_MAX;

  friend bool operator==(const settings&, const settings&) = default;
};

/// `errc::bad_input` names the first setting that is not allowed.
status check_settings(const settings& chosen);

} // namespace praetor::raft
