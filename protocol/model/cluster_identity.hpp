#pragma once

// Which cluster a state belongs to, and which earlier ones it continues.
//
// A generation is one Raft log. New servers begin with a random generation, and
// each recovery derives another from it (protocol/raft/generation.hpp). Data
// that predates generations is generation zero, where only the cluster's ID
// tells two logs apart.

#include "protocol/base/ids.hpp"
#include "protocol/base/result.hpp"
#include "protocol/base/wall_time.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace praetor::model {

struct generation_id {
  std::uint64_t cluster = 0; // 0: no leader has committed one yet
  std::uint64_t generation = 0;

  /// Names the log in gossip tags and in requests.
  std::uint64_t key() const { return generation != 0 ? generation : cluster; }
  /// Whether both may name one log. A missing cluster ID matches any.
  bool matches(const generation_id& other) const {
    return generation == other.generation &&
           (generation != 0 || cluster == 0 || other.cluster == 0 ||
            cluster == other.cluster);
  }
  bool operator==(const generation_id&) const = default;
};

struct cluster_identity {
  /// Of each list. The oldest entries are dropped.
  static constexpr std::size_t ancestors_max = 16;

  generation_id id;
  /// The generations whose log this one continues, the parent first.
  std::vector<generation_id> recovered_from = {};
  /// The generations of other servers whose backups were restored here, and
  /// their ancestors.
  std::vector<generation_id> restored_from = {};
  /// From when `index_after_loss` counts; 0 if the data's age is unknown.
  wall_ns index_origin = 0;
  /// The first index after the log that the last recovery continued.
  modify_index recovered_at = 0;
  /// Set only while a cluster restores its own backup: when that was saved.
  wall_ns saved_at = 0;

  bool is_recovery_of(const generation_id& earlier) const;
  bool descends_from(const generation_id& earlier) const;
  /// Whether a backup with this ID came from this log.
  bool has_written(const generation_id& source) const {
    return id.matches(source) || is_recovery_of(source);
  }
  bool operator==(const cluster_identity&) const = default;
};

/// The identity that a recovery of `parent` has.
cluster_identity recovered(cluster_identity parent, std::uint64_t generation);
/// The identity of `running` after it has restored a backup.
cluster_identity restored(cluster_identity running,
                          const cluster_identity& backup);

/// The index at which a state continues if its former servers may have issued
/// indexes beyond `newest`. Fencing tokens are indexes, and must not fall.
modify_index index_after_loss(modify_index newest, wall_ns now,
                              wall_ns origin = 0);
/// The `index_origin` of a cluster that has reached this index by now.
wall_ns index_origin_of(modify_index newest, wall_ns now);

std::string encode_cluster_identity(const cluster_identity& identity);
result<cluster_identity> decode_cluster_identity(std::string_view bytes);

} // namespace praetor::model
