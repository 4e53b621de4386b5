#pragma once

// Commands: everything that may enter the Raft log, as one variant, and its
// serialization. Applying a command uses no clock and no randomness, so the
// result is the same on every node. The bytes are our own format (see
// command.cpp) and not that of the messages between nodes, because they are
// stored on disk.

#include "protocol/base/outlined_variant.hpp"
#include "protocol/base/result.hpp"
#include "protocol/model/acl/acl.hpp"
#include "protocol/model/autopilot.hpp"
#include "protocol/model/client_limit.hpp"
#include "protocol/model/coordinate.hpp"
#include "protocol/model/prepared_query.hpp"
#include "protocol/model/records.hpp"
#include "protocol/model/roster.hpp"

#include <string_view>
#include <variant>

namespace praetor::model {

/// The largest command that the log of Raft takes.
inline constexpr std::size_t command_bytes_max = std::size_t{8} << 20;

/// The longest key. Longer ones are rejected before they are proposed. Long
/// enough for any path, and short enough to bound the depth of the tree.
inline constexpr std::size_t kv_key_bytes_max = 8192;

/// The shortest time to live: a new leader is there sooner than that. And the
/// longest, so that no sum of it and a time overflows.
inline constexpr span time_to_live_min = std::chrono::seconds(1);
inline constexpr span time_to_live_max = std::chrono::hours(24 * 365);

/// The number of operations in one transaction (Consul's limit).
inline constexpr std::size_t txn_operations_max = 128;

enum class kv_verb : std::uint8_t {
  set,
  cas,
  lock,
  unlock,
  remove,
  remove_cas,
  remove_tree,
  // Only within transactions:
  get,
  get_tree,
  get_or_empty,
  check_index,
  check_session,
  check_not_exists,
  // Never within transactions:
  renew, // gives the key its time to live again, and changes nothing else
};
/// The last verb that a transaction can have.
inline constexpr auto kv_verb_last = kv_verb::check_not_exists;

/// One operation on the key/value store.
struct kv_operation {
  kv_verb verb = kv_verb::set;
  std::string key;
  std::string value;
  std::uint64_t flags = 0;
  modify_index index = 0; // compared by cas and check_index
  std::string session;
  /// The key ends so long after `asked_at`, unless it is written or renewed
  /// before. Without it, a key that is written lasts until it is removed, and
  /// one that is renewed gets the time that it had.
  span ttl{};
  wall_ns asked_at = 0;
  friend bool operator==(const kv_operation&, const kv_operation&) = default;
};

/// The operations of transactions on one record of the catalogue.
enum class record_verb : std::uint8_t { get, set, cas, remove, remove_cas };
inline constexpr auto record_verb_last = record_verb::remove_cas;

/// `cas` and `remove_cas` compare with the `modified` index of the record; 0
/// means that there is none yet.
struct node_operation {
  record_verb verb = record_verb::get;
  model::node node;
  friend bool operator==(const node_operation&,
                         const node_operation&) = default;
};

struct service_operation {
  record_verb verb = record_verb::get;
  model::service service; // with its node
  friend bool operator==(const service_operation&,
                         const service_operation&) = default;
};

struct check_operation {
  record_verb verb = record_verb::get;
  model::check check; // with its node
  friend bool operator==(const check_operation&,
                         const check_operation&) = default;
};

/// An operation that cannot be carried out, and why. It stays in the
/// transaction, because the client gets the errors of all operations.
struct impossible_operation {
  std::string why;
  friend bool operator==(const impossible_operation&,
                         const impossible_operation&) = default;
};

using any_operation =
    std::variant<kv_operation, node_operation, service_operation,
                 check_operation, impossible_operation>;
struct operation : any_operation {
  using any_operation::any_operation;
  PRAETOR_OUTLINED_COPIES(operation);
};

/// Applies all operations or none, at one index.
struct transaction {
  std::vector<operation> operations;
  friend bool operator==(const transaction&, const transaction&) = default;
};

/// Registers a node, and with it a service and checks.
struct catalog_register {
  model::node node;
  bool skip_node_update = false;
  std::optional<model::service> service;
  std::vector<check> checks;
  friend bool operator==(const catalog_register&,
                         const catalog_register&) = default;
};

/// Removes an instance and its checks if there is a service id, one check if
/// there is a check id, otherwise the node with everything on it.
struct catalog_deregister {
  std::string node;
  std::string service_id;
  std::string check_id;
  friend bool operator==(const catalog_deregister&,
                         const catalog_deregister&) = default;
};

struct session_create {
  model::session session;
  /// The session ends exactly so long after `asked_at` or its last renewal.
  /// Without it, the leader counts the session's TTL roughly, outside the log.
  span ttl{};
  wall_ns asked_at = 0;
  friend bool operator==(const session_create&,
                         const session_create&) = default;
};

struct session_destroy {
  session_id id;
  friend bool operator==(const session_destroy&,
                         const session_destroy&) = default;
};

/// Gives a session that ends exactly its whole time again.
struct session_renew {
  session_id id;
  wall_ns asked_at = 0;
  friend bool operator==(const session_renew&, const session_renew&) = default;
};

/// Removes the keys and ends the sessions whose time was over by then. The
/// leader proposes it; what was renewed earlier in the log has a later end.
struct end_overdue {
  wall_ns upto = 0;
  friend bool operator==(const end_overdue&, const end_overdue&) = default;
};

/// Forgets when services last changed that have no instance in the mesh any
/// more. Queries for them then report the catalog's index, which is not lower.
struct reap_mesh_indexes {
  modify_index upto = 0;
  bool operator==(const reap_mesh_indexes&) const = default;
};

/// Stops counting towards MinHealthyPercent the instances that have failed
/// since this index or longer. A floor that holds retains those on live hosts.
struct floor_expire {
  modify_index upto = 0;
  bool operator==(const floor_expire&) const = default;
};

/// Lowers the number of a service's instances, or of its sidecars, that count
/// towards MinHealthyPercent. It forgets only critical ones that have failed
/// since `upto` or longer, beginning with those that a floor would hold last.
struct floor_shrink {
  std::string pool; // as `floor_table` names it
  std::uint64_t counted = 0;
  modify_index upto = 0;
  bool operator==(const floor_shrink&) const = default;
};

/// Forgets the tombstones up to the index. Listings may then report an older
/// index for a prefix, so the leader proposes this only after a long time.
struct reap_tombstones {
  modify_index upto = 0;
  friend bool operator==(const reap_tombstones&,
                         const reap_tombstones&) = default;
};

/// Creates a prepared query, or replaces the one with its id.
struct query_put {
  prepared_query query;
  bool must_exist = false;
  friend bool operator==(const query_put&, const query_put&) = default;
};

struct query_remove {
  std::string id;
  friend bool operator==(const query_remove&, const query_remove&) = default;
};

/// One part of a restored state. Parts are numbered from 0, and the last one
/// replaces the current state. The bytes of all parts are the state's stream,
/// compressed (storage/FORMATS.md). A part with another id starts a new restore
/// and abandons the previous one.
struct restore_part {
  std::string id;
  std::uint64_t number = 0;
  bool last = false;
  std::string bytes;
  friend bool operator==(const restore_part&, const restore_part&) = default;
};

/// Abandons a restore that will not be completed.
struct restore_abort {
  std::string id;
  friend bool operator==(const restore_abort&, const restore_abort&) = default;
};

/// Changes autopilot's configuration. `index` makes it a check-and-set on the
/// index of the last change. The leader proposes its defaults with `absent`, so
/// that they never replace a configuration.
struct autopilot_set {
  enum class condition : std::uint8_t { always, index, absent };
  autopilot_config config;
  condition only_if = condition::always;
  modify_index index = 0;
  friend bool operator==(const autopilot_set&, const autopilot_set&) = default;
};

/// The most coordinates in one update, so that its entry in the log stays
/// small.
inline constexpr std::size_t coordinate_batch_max = 64;

/// Updates the network coordinates of nodes. Unknown nodes are skipped.
struct coordinate_update {
  std::vector<node_coordinate> updates;
  friend bool operator==(const coordinate_update&,
                         const coordinate_update&) = default;
};

/// Changes ACL records.
struct acl_change {
  std::variant<acl_token_put, acl_policy_put, acl_role_put,
               acl_binding_rule_put, acl_auth_method_put, acl_remove, acl_begin>
      what;
  /// Unless 0, the change is accepted only if its policy or role still has this
  /// modify index.
  modify_index cas = 0;
  friend bool operator==(const acl_change&, const acl_change&) = default;
};

/// Changes configuration entries, intentions or the mesh's CA. It carries the
/// change as bytes (mesh_change.hpp), so that few sources depend on those
/// types.
struct mesh_command {
  std::string change;
  friend bool operator==(const mesh_command&, const mesh_command&) = default;
};

/// What a key is to be again.
struct restored_key {
  std::string key;
  std::string value;
  std::uint64_t flags = 0;
  friend bool operator==(const restored_key&, const restored_key&) = default;
};

/// Makes a key, or a tree of keys, what it was at an earlier index. Locks stay
/// with their holders.
struct keys_restore {
  std::string name; // of the key, or what the names of the tree begin with
  bool is_tree = false;
  /// Leaves locked keys as they are. Otherwise, one of them that would change
  /// refuses the command.
  bool keeps_locked = false;
  /// `there` has all keys that remain, so that whatever was written meanwhile
  /// gives way. Otherwise, `there` and `gone` have the keys that differ, and
  /// the command is not accepted if any key there has changed after `seen`.
  bool is_whole = false;
  modify_index seen = 0;
  std::vector<restored_key> there;
  std::vector<std::string> gone;
  friend bool operator==(const keys_restore&, const keys_restore&) = default;
};

/// Changes the state of a live migration from Consul. It is accepted only if
/// the migration record last changed at `expected`; 0 means that there is none.
struct migration_command {
  enum class verb_of : std::uint8_t {
    put,    // `payload` is the record (migration/migration.hpp)
    remove, // ends the migration
    copy,   // `payload` has records from Consul
  };
  verb_of verb = verb_of::put;
  modify_index expected = 0;
  std::string payload;
  bool operator==(const migration_command&) const = default;
};

/// Changes a peering or its imported services (peering/peering_change.hpp).
struct peering_command {
  std::string change;
  bool operator==(const peering_command&) const = default;
};

/// An encoded `enrollment_change` (enrollment/records.hpp).
struct enrollment_command {
  std::string bytes;
  bool operator==(const enrollment_command&) const = default;
};

/// An encoded `backup_policy`. It applies only if its version is higher.
struct backup_policy_set {
  std::string bytes;
  bool operator==(const backup_policy_set&) const = default;
};

/// Records the generation of the log in the state. A repetition has no effect.
struct generation_begin {
  std::uint64_t cluster = 0; // random; used if the state has no ID yet
  std::uint64_t generation = 0;
  std::optional<std::uint64_t> parent = {}; // set by a recovery
  wall_ns now = 0;                          // see `index_after_loss`
  bool operator==(const generation_begin&) const = default;
};

/// Removes the earlier values of a key from the change history.
struct history_erase {
  std::string key;
  bool operator==(const history_erase&) const = default;
};

using any_command = std::variant<
    kv_operation, transaction, catalog_register, catalog_deregister,
    session_create, session_destroy, reap_tombstones, autopilot_set, query_put,
    query_remove, restore_part, restore_abort, coordinate_update, acl_change,
    mesh_command, session_renew, end_overdue, keys_restore, journal_note,
    migration_command, peering_command, enrollment_command, client_limit_set,
    reap_mesh_indexes, login_home_set, floor_expire, floor_shrink,
    backup_policy_set, generation_begin, history_erase>;
struct command : any_command {
  using any_command::any_command;
  PRAETOR_OUTLINED_COPIES(command);
  /// An encoded `sync_fence`, or 0. It reaches the leader, but not the log.
  std::int64_t fence = 0;
};

template <class T, class... Kinds>
concept among = (std::is_same_v<T, Kinds> || ...);

/// Commands that only servers build. Request limits do not apply to them, and
/// no ACL rule short of full access permits them.
template <class T>
concept server_command =
    among<T, reap_tombstones, reap_mesh_indexes, restore_part, restore_abort,
          session_renew, end_overdue, journal_note, migration_command,
          peering_command, enrollment_command, login_home_set, floor_expire,
          floor_shrink, backup_policy_set, generation_begin>;

std::string encode(const command& what);
/// Appends the same bytes.
void encode_to(std::string& bytes, const command& what);
result<command> decode_command(std::string_view bytes);
/// The same in place, which saves moving a large value.
status decode_command(std::string_view bytes, command& into);

/// Whether the command begins a time to live, or begins it anew.
bool begins_time(const command& what);
/// Says when that time begins. Only the leader does, so that one clock counts.
void begin_time_at(command& what, wall_ns now);

/// Why one operation made the transaction fail.
struct operation_failure {
  std::uint64_t operation = 0; // its place in the transaction, from 0
  std::string text;
  friend bool operator==(const operation_failure&,
                         const operation_failure&) = default;
};

/// A lock that was released by the end of its session. No other session may
/// take it for `delay`; only the leader counts that time.
struct released_lock {
  std::string key;
  span delay{};
  friend bool operator==(const released_lock&, const released_lock&) = default;
};

/// One record in the result of a transaction.
using transaction_result = std::variant<kv_entry, node, service, check>;

/// Serializes results for messages between nodes. Decoding gives nothing if the
/// bytes are invalid.
std::string encode(const std::vector<transaction_result>& results);
std::optional<std::vector<transaction_result>>
decode_results(std::string_view bytes);

/// The result of a command. If a check-and-set did not match, `accepted` is
/// false and there is no error.
struct outcome {
  modify_index index = 0;
  bool accepted = true;
  error failure{errc::ok, ""};
  std::vector<transaction_result> results; // of a transaction
  std::vector<operation_failure> failures; // why a transaction was refused
  std::vector<released_lock> released;
  std::vector<session_id> ended_sessions;
};

} // namespace praetor::model
