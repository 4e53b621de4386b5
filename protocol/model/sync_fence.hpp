#pragma once

// Keeps a command that an agent has abandoned from undoing a later one.
//
// An agent begins a new epoch whenever a command's outcome is unknown. The
// leader remembers each node's highest epoch, and rejects lower ones. A new
// leader has no such memory, so it rejects all fences of other terms, and the
// first of each node. A rejection names a valid fence, with which the agent
// repeats the commands that it still waits for.
//
// A fence travels in place of the time of the command's stamp. The leader
// replaces it with its own time.

#include "protocol/base/result.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

namespace praetor::model {

struct sync_fence {
  std::uint64_t term = 0; // reduced to 1..4095; 0: unknown
  std::uint64_t epoch = 0;
};

/// The byte 0x7f, 12 bits of the term and 44 of the epoch. As a time, that is
/// after the year 2259.
std::int64_t encode_fence(sync_fence fence);
std::optional<sync_fence> decode_fence(std::int64_t encoded);

/// The agent's side.
class fence_issuer {
public:
  /// The clock puts the epochs above those of the agent's previous run. If it
  /// was set back, the leader's rejection corrects them.
  explicit fence_issuer(std::uint64_t wall_ms = 0) { raise_epoch(wall_ms); }

  sync_fence current() const { return current_; }
  /// A server's agent knows the term, and saves the first rejection.
  void set_term(std::uint64_t raft_term);
  void on_abandoned(sync_fence sent) { raise_epoch(sent.epoch + 1); }
  /// Whether the leader has rejected the fence. The command was then not
  /// applied, and can be repeated with `current`.
  bool on_failure(const error& failure);

private:
  void raise_epoch(std::uint64_t epoch);

  sync_fence current_;
};

/// The leader's side.
class fence_table {
public:
  /// Far above the size of a cluster. A full table starts again.
  static constexpr std::size_t nodes_max = 65'536;

  /// Commands must enter the log in the order of these calls.
  status admit(std::string_view node, sync_fence fence,
               std::uint64_t raft_term);

private:
  std::map<std::uint64_t, std::uint64_t> epochs_; // by the hash of the node
};

} // namespace praetor::model
