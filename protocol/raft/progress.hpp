#pragma once

// A leader's view of one follower, and how it sends to it: one probe at a time
// until it knows where the logs match, then a stream of appends, or a snapshot
// when the follower needs entries that are gone.

#include "protocol/base/ids.hpp"
#include "protocol/base/time.hpp"
#include "protocol/raft/messages.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

namespace praetor::raft {

enum class sending : unsigned char {
  probe,     // one append at a time, to find where the logs match
  replicate, // up to `settings::in_flight_max` unacknowledged appends
  snapshot,  // the follower needs entries that this log has dropped
};

struct progress {
  sending how = sending::probe;
  /// By the newest configuration.
  bool is_voter = false;
  /// The last entry known to match and to be durable there (paper, figure 2).
  log_index match;
  /// When the leader learned of it.
  instant matched_at{};
  /// The next entry to send.
  log_index next{1};
  /// The last commit index sent.
  log_index commit_sent;
  /// What appends carry. It is new in each that asks for an answer, so a
  /// follower knows mere news of a commit by an echo that it has seen.
  echo echo_sent;
  /// While replicating: the last index of each unacknowledged append.
  std::deque<log_index> in_flight;
  /// While probing: a probe is unanswered.
  bool is_asked = false;
  /// The shell is reading evicted entries for this follower.
  bool is_loading = false;
  bool heartbeat_due = false;
  /// When the timer last made one due.
  std::optional<instant> heartbeat_at;

  /// When the latest message that the follower has answered was sent. Leases
  /// and stepping down depend on it.
  std::optional<instant> contact;
  /// The latest round of reads that the follower has confirmed.
  std::uint64_t round = 0;

  /// While sending a snapshot: which one, the next offset, and when to repeat
  /// an unanswered chunk.
  snapshot_mark snapshot;
  std::uint64_t offset = 0;
  bool chunk_due = false;
  std::optional<instant> chunk_repeat;

  friend bool operator==(const progress&, const progress&) = default;

  /// The follower has acknowledged everything up to `upto`.
  void matched(log_index upto, instant now);
  /// The logs match at `at`: replicates from the next entry on.
  void replicate_after(log_index at);
  /// Probes again, with `from` as the next entry.
  void probe_from(log_index from);
  void send_snapshot(snapshot_mark mark);
  /// An append with entries up to `last` has been sent.
  void sent(log_index last);
  /// Whether another append may be sent now.
  bool has_room(std::size_t window) const;
};

} // namespace praetor::raft
