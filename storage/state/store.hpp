#pragma once

// The whole replicated state as one value, at one index: the shards of the
// key/value store, the catalogue, prepared queries, ACLs and the configuration
// of the service mesh. Copying it takes a snapshot, and applying a command to
// equal states gives equal states. A hash of the whole key selects its shard,
// so that no prefix overloads one of them.

#include "storage/state/acl/acl_table.hpp"
#include "storage/state/catalog/catalog_table.hpp"
#include "storage/state/history/journal.hpp"
#include "storage/state/kv/kv_table.hpp"
#include "storage/state/prepared/query_table.hpp"

#include <optional>

namespace praetor::model {
struct backup_policy;
struct cluster_identity;
struct migration;
} // namespace praetor::model

namespace praetor::storage {

/// The number of shards of a new state: a power of two. Nothing on disk depends
/// on it, because the log contains commands, not shards.
inline constexpr std::size_t kv_shards_default = 4;

class floor_table;
class mesh_table;
class restore_decoder;
struct client_limit_table;
struct enrollment_table;
struct peering_table;

std::size_t shard_of(std::string_view key, std::size_t shard_count);

struct state {
  explicit state(std::size_t shard_count = kv_shards_default);
  // Defined once, so that users do not instantiate the code of every member.
  state(const state& other);
  state(state&& other) noexcept;
  state& operator=(const state& other);
  state& operator=(state&& other) noexcept;
  ~state();

  kv_table& shard_for(std::string_view key) {
    return shards[shard_of(key, shards.size())];
  }
  const kv_table& shard_for(std::string_view key) const {
    return shards[shard_of(key, shards.size())];
  }

  /// A restore whose parts have not all arrived yet.
  struct restore {
    std::string id;
    std::vector<std::shared_ptr<const std::string>> parts;
    std::uint64_t bytes = 0;
    /// Has read all parts so far. Null in a state from a Raft snapshot.
    std::shared_ptr<const restore_decoder> decoder = {};
    /// Above `restore_bytes_max`, parts are only counted, so the state cannot
    /// be encoded. Raft snapshots use `checkpoint`, the last state that can be.
    std::uint64_t released_parts = 0;
    std::shared_ptr<const state> checkpoint = {};

    std::uint64_t part_count() const { return released_parts + parts.size(); }
  };

  std::vector<kv_table> shards;
  catalog_table catalog;
  model::autopilot_ptr autopilot; // null before the first leader's defaults
  query_table queries;
  /// The index in the log of the last command that was applied.
  modify_index applied = 0;
  /// The difference between the index of a change and that of its command in
  /// the log. It is 0 unless a state was restored whose indexes were ahead of
  /// the log.
  modify_index ahead = 0;
  /// The index of the last restore or recovery, or 0. It names the history that
  /// the state belongs to, and no result has a lower index.
  modify_index restored = 0;
  restore restoring;
  acl_table acl; // access control
  /// The configuration of the service mesh; null if there is none.
  std::shared_ptr<const mesh_table> mesh;
  storage::journal journal;
  /// The sessions that end exactly (`ExactTTL`).
  limit_table session_limits;
  /// The live migration from Consul; null if there is none.
  std::shared_ptr<const model::migration> migration;
  /// Null until the first peering is created (peering/table.hpp).
  std::shared_ptr<const peering_table> peerings;
  /// Null unless `praetor cluster` manages the hosts (enrollment/table.hpp).
  std::shared_ptr<const enrollment_table> enrollment;
  /// Null while no rate limit is set (clients/limits.hpp).
  std::shared_ptr<const client_limit_table> client_limits;
  /// Null while no service has MinHealthyPercent (discovery/floors.hpp).
  std::shared_ptr<const floor_table> floors;
  /// Null until a leader has settings for backups. Archives omit it.
  std::shared_ptr<const model::backup_policy> backup_policy;
  /// Null until a leader has committed the cluster's ID.
  std::shared_ptr<const model::cluster_identity> identity;
};

/// The same, but an empty table instead of null.
const mesh_table& mesh_of(const state& of);

/// The highest index that a change in the state can have.
inline modify_index newest_index(const state& of) {
  return of.applied + of.ahead;
}

/// The compressed bytes of a restore that a state retains until the last part
/// arrives.
inline constexpr std::size_t restore_bytes_max = std::size_t{256} << 20;

/// One part of it, small enough that its log entry does not delay others.
inline constexpr std::size_t restore_part_bytes_max = std::size_t{1} << 20;

/// The shard of a command that touches only one. That shard's actor may apply
/// it while others work. Nothing if the command needs the whole state.
std::optional<std::size_t> only_shard(const model::command& command,
                                      std::size_t shard_count);

/// Applies one command at its index in the log. If the outcome has an error,
/// nothing but `applied` has changed. The journal begins with the first command
/// that has a stamp.
model::outcome apply(state& on, modify_index at, const model::command& command,
                     model::change_set& changes, const model::stamp& when = {});

/// Applies one part of a restore; `at` is an index in the log.
status apply_restore(state& on, modify_index at,
                     const model::restore_part& part,
                     model::change_set& changes);

/// Stores an encoded policy. A conflict unless its version is higher.
status store_backup_policy(state& on, std::string_view bytes);

/// Returns the bytes as a zlib stream.
std::string compress_state(std::string_view bytes);

/// Applies one operation to one shard, as `apply` does; `at` is the change's
/// index.
model::outcome apply_to_shard(kv_table& shard, modify_index at,
                              const model::kv_operation& operation,
                              bool session_lives, model::change_set& changes);

/// Answers a query from this state alone.
model::read_answer evaluate(const state& from, const model::read_query& query);

/// The index that `evaluate` would return, without building the result.
modify_index index_of(const state& from, const model::read_query& query);

/// A number that changes whenever the result may have changed. If it is equal
/// in two states of one log, the results are equal. For listings it is cheaper
/// than `index_of`.
modify_index version_of(const state& of, const model::read_query& query);

bool has_meta(const model::node& node,
              const std::vector<std::pair<std::string, std::string>>& wanted);

} // namespace praetor::storage
