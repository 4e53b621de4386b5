#pragma once

// What the core asks of its shell: save, send, apply, answer reads, act on the
// reports, in this order. The shell carries out outputs in the order in which
// it took them.
//
// A message must wait until every `save_state` up to that of its own output is
// durable. Otherwise a server could forget its vote in a crash and vote twice
// in one term (paper, section 5.2). A message need not wait for entries: the
// core acknowledges only what `core::saved` has reported. So a leader saves its
// entries while the followers receive them (thesis, section 10.2.1).

#include "protocol/base/ids.hpp"
#include "protocol/raft/entry.hpp"
#include "protocol/raft/messages.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace praetor::raft {

enum class role : std::uint8_t {
  follower,
  pre_candidate, // asks first whether it could win (thesis, section 9.6)
  candidate,
  leader,
};

/// The server's role, term and leader; reported at every change.
struct report {
  role now = role::follower;
  term in_term;
  /// Empty while the leader of the term is unknown.
  node_id leader;
  friend bool operator==(const report&, const report&) = default;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, report& x) {
  auto& [now, in_term, leader] = x;
  return f(now, in_term, leader);
}

/// A received chunk of a snapshot, to be written to a temporary file at its
/// offset. Offset 0 begins a new file.
struct snapshot_chunk {
  log_index last;
  std::uint64_t offset = 0;
  std::string bytes;
  friend bool operator==(const snapshot_chunk&,
                         const snapshot_chunk&) = default;
};

/// All chunks are there. The shell makes the snapshot and its mark durable,
/// loads it into the state machine, empties the log on disk, whose entries do
/// not lead to the mark, and calls `core::snapshot_installed`.
struct snapshot_install {
  snapshot_mark mark;
  friend bool operator==(const snapshot_install&,
                         const snapshot_install&) = default;
};

/// The answer to a `core::read`.
struct read_answer {
  std::uint64_t ticket = 0;
  /// False when this server no longer leads; the client asks the next leader.
  bool granted = false;
  /// The state machine must have applied this index before it answers. It has,
  /// once it has applied this output and those before.
  log_index index;
  friend bool operator==(const read_answer&, const read_answer&) = default;
};

/// A follower needs evicted entries. The shell reads some from disk, beginning
/// with `first`, and calls `core::loaded`.
struct entry_load {
  node_id follower;
  log_index first;
  friend bool operator==(const entry_load&, const entry_load&) = default;
};

struct output {
  /// Saved before the entries.
  std::optional<hard_state> save_state;
  /// Entries to append to the log on disk. If it has an entry at the first
  /// index already, that one and all after it are dropped first. The shell
  /// calls `core::saved` with the last one when they are durable.
  std::vector<entry> save;
  std::vector<snapshot_chunk> chunks;
  std::optional<snapshot_install> install;
  /// Sent in order to each recipient; any of them may be lost.
  std::vector<message> send;
  /// Entries that are committed and durable here; each comes exactly once.
  std::vector<entry> apply;
  std::vector<read_answer> reads;
  std::vector<report> reports;
  std::vector<entry_load> load;

  bool empty() const {
    return !save_state && save.empty() && chunks.empty() && !install &&
           send.empty() && apply.empty() && reads.empty() && reports.empty() &&
           load.empty();
  }
  friend bool operator==(const output&, const output&) = default;
};

} // namespace praetor::raft
