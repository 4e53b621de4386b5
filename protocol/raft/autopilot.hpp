#pragma once

// Autopilot: the membership changes that a leader makes by itself, one at a
// time. It removes servers that left or that came back under another id, and
// failed ones as long as they are fewer than half and three voters remain. It
// adds new servers as non-voters and promotes them when they have been healthy
// for a while.

#include "protocol/base/time.hpp"
#include "protocol/raft/configuration.hpp"

#include <optional>

namespace praetor::raft {

/// Two voters need the same quorum as three. Removing the third thus gains
/// nothing, and it could not vote when it returns while another one is down.
inline constexpr std::uint64_t voters_kept_min = 3;

/// To a new leader, every server is unhealthy for a moment.
inline constexpr span removal_silence_min = std::chrono::seconds(2);

struct autopilot_rules {
  /// Consul's `cleanup_dead_servers`.
  bool removes_failed = true;
  /// Consul's `min_quorum`: failed servers stay where fewer voters would be
  /// left. It can only raise `voters_kept_min`.
  std::uint64_t voters_min = 0;
  /// How long a new server must be healthy before it is promoted.
  span stabilization = std::chrono::seconds(10);
  /// How long a failed server keeps its place. Most restarts take less time,
  /// and a server that was removed votes again only after `stabilization`.
  span patience = std::chrono::seconds(7);
};

/// A server as gossip sees it.
struct seen_server {
  enum class presence : std::uint8_t { alive, failed, left };
  node_id id;
  presence state = presence::alive;
  bool never_votes = false;
  /// Of its node. A server whose disk was lost has its old name and a new id.
  std::string name;
  /// An operator removed it from Raft although it lives: it is not added again.
  bool stays_out = false;
  /// Its log is that of another cluster (`origin.hpp`).
  bool is_of_other_cluster = false;
  /// Its node has sessions in the catalog.
  bool has_sessions = false;
};

/// A server as the Raft leader sees it.
struct known_server {
  node_id id;
  bool votes = false;
  bool is_self = false;
  bool healthy = false;
  span stable_for{};
  std::string name; // empty: unknown
};

/// The most urgent change; nothing when none is due.
std::optional<membership_change>
next_change(const autopilot_rules& rules,
            const std::vector<known_server>& known,
            const std::vector<seen_server>& seen);

/// Whether the healthy voters are still a majority after an operator's removal.
bool has_quorum_without(const node_id& removed,
                        const std::vector<known_server>& known);

/// The names of failed servers that Raft does not know (any more): they are to
/// leave the members. That deregisters their nodes, which would end their
/// sessions early, so a server stays a failed member while it has any.
std::vector<std::string> to_forget(const autopilot_rules& rules,
                                   const std::vector<known_server>& known,
                                   const std::vector<seen_server>& seen);

} // namespace praetor::raft
