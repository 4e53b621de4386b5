#pragma once

// Decides which generation of which cluster a client agent uses, from what its
// servers respond (protocol/model/cluster_identity.hpp). The agent leaves a
// generation only while that has no leader.

#include "protocol/base/bytes.hpp"
#include "protocol/model/cluster_identity.hpp"

#include <optional>
#include <vector>

namespace praetor::agent {

/// While this key exists, agents of other clusters accept the cluster.
inline constexpr const char* confirmation_key = "praetor/cluster-confirmed";

/// What a server has said about its cluster.
struct shown_cluster {
  model::cluster_identity identity;
  bool is_confirmed = false;
  bool has_leader = false;
};

enum class cluster_verdict : std::uint8_t {
  own,
  unused,      // another one, which is no substitute at present
  rejected,    // another one, which the operator would have to confirm
  successor,   // now in use; it continues the data of the previous one
  replacement, // now in use, with other data
};

class cluster_choice {
public:
  /// A cluster that has run beside ours is no substitute for it during a
  /// restart of our servers.
  static constexpr span rival_wait = std::chrono::seconds(20);
  static constexpr std::size_t rivals_max = 16;

  /// `leaderless_for` is empty while the agent's generation may have a leader.
  /// `is_strict` is the setting `outage.reject_other_cluster`.
  cluster_verdict observe(const shown_cluster& seen,
                          std::optional<span> leaderless_for, bool is_strict);
  /// A server with this key was present while our generation had a leader.
  void note_rival(std::uint64_t key);
  const std::vector<std::uint64_t>& rivals() const { return rivals_; }
  /// One of our servers has stopped in favor of a later generation.
  void note_superseded() { rivals_.clear(); }

  /// See `generation_id::key`. Empty until a server has responded.
  std::optional<std::uint64_t> key() const { return key_of(known_); }
  /// The cluster to return to, while the agent uses an unconfirmed replacement.
  std::optional<std::uint64_t> former_key() const { return key_of(former_); }
  bool is_rejecting() const { return is_rejecting_; }
  /// True from a change until the operator confirms or reverts it.
  bool has_open_change() const { return is_rejecting_ || former_; }

  void write(byte_writer& output) const;
  static std::optional<cluster_choice> read(byte_reader& input);

  bool operator==(const cluster_choice&) const = default;

private:
  using remembered = std::optional<model::cluster_identity>;

  static std::optional<std::uint64_t> key_of(const remembered& cluster) {
    return cluster ? std::optional(cluster->id.key()) : std::nullopt;
  }
  void use(const model::cluster_identity& identity);

  remembered known_;
  remembered former_;
  std::vector<std::uint64_t> rivals_;
  bool is_rejecting_ = false;
};

} // namespace praetor::agent
