#pragma once

// The catalogue as a value: nodes, their services and checks, and the sessions
// that end with them. Copying it takes a snapshot. The indexes follow Consul's:
// one for each table, one for each service name, and the one at which the last
// instance of any service was removed.

#include "protocol/model/command.hpp"
#include "protocol/model/query.hpp"
#include "storage/state/catalog/catalog_edits.hpp"
#include "storage/state/catalog/instance_census.hpp"
#include "storage/state/catalog/key_index.hpp"
#include "storage/state/quota/sized_tree.hpp"

namespace praetor::storage {

class catalog_table {
public:
  using node_ptr = std::shared_ptr<const model::node>;
  using service_ptr = std::shared_ptr<const model::service>;
  using check_ptr = std::shared_ptr<const model::check>;
  using session_ptr = std::shared_ptr<const model::session>;
  using coordinate_ptr = std::shared_ptr<const model::node_coordinate>;

  // -- records; names ignore letter case --------------------------------------
  node_ptr node(std::string_view name) const;
  node_ptr node_by_id(std::string_view id) const;
  /// The only node whose id begins so, if there is one; whole bytes count.
  node_ptr node_by_id_prefix(std::string_view prefix) const;
  service_ptr service(std::string_view node, std::string_view id) const;
  check_ptr check(std::string_view node, std::string_view id) const;
  session_ptr session(std::string_view id) const;

  model::node_list nodes() const;
  std::vector<service_ptr> services_of_node(std::string_view node) const;
  std::vector<service_ptr> instances(std::string_view name) const;
  std::vector<service_ptr> connect_instances(std::string_view name) const;
  model::check_list checks_of_node(std::string_view node) const;
  model::check_list checks_of_service(std::string_view name) const;
  /// An empty state means all checks.
  model::check_list checks_in_state(std::string_view state) const;
  model::session_list sessions() const;
  model::session_list sessions_of_node(std::string_view node) const;
  model::tags_by_service service_tags(
      const std::vector<std::pair<std::string, std::string>>& node_meta) const;
  /// Sorted by node and segment.
  std::vector<coordinate_ptr> coordinates() const;
  std::vector<coordinate_ptr> coordinates_of_node(std::string_view node) const;
  /// An instance with its node and its checks; those of the node come first.
  model::service_entry entry_of(const service_ptr& instance) const;
  /// Only those of the instance itself.
  model::check_list checks_of_instance(const model::service& instance) const;

  // -- lookups in secondary indexes; results are sorted by node and ID --------
  /// All spellings of an IP address are equal. Other text must match exactly.
  model::node_list nodes_at(std::string_view address) const;
  /// Visits the instances that have this address of their own, until the
  /// visitor returns false.
  template <class Visitor>
  void each_instance_at(std::string_view address, Visitor&& visit) const {
    by_address_.each(services_, address_prefix(address), visit);
  }
  /// The same for the instances of a service.
  template <class Visitor>
  void each_instance(std::string_view name, Visitor&& visit) const {
    by_name_.each(name_prefix(name),
                  [&](auto&, auto& instance) { return visit(instance); });
  }
  /// `kind` must not be empty.
  std::vector<service_ptr> instances_of_kind(std::string_view kind) const;
  /// The instances that have a kind or upstreams, sorted by kind first.
  std::vector<service_ptr> proxies() const;
  /// The checks that fail or mark maintenance, sorted by status first.
  model::check_list failing_checks() const;
  /// The instance of which this one is a sidecar, or null.
  service_ptr owner_of(const model::service& instance) const;
  /// The proxies that name the instance as their destination.
  std::vector<service_ptr> sidecars_of(const model::service& instance) const;

  // -- counters ---------------------------------------------------------------
  /// The estimated memory, for the storage quota.
  std::uint64_t bytes() const {
    return nodes_.bytes() + services_.bytes() + checks_.bytes() +
           sessions_.bytes() + coordinates_.bytes() + connect_changed_.bytes();
  }
  model::usage_counts usage() const;
  std::size_t service_name_count() const { return service_names_.size(); }
  std::size_t ttl_session_count() const { return ttl_sessions_; }
  const instance_census& instance_counts() const { return instance_census_; }
  const name_counts& check_names() const { return check_names_; }

  // -- how much there is; these count no further than `limit` ----------------
  /// Of all records.
  std::size_t size() const {
    return nodes_.size() + services_.size() + checks_.size() +
           sessions_.size() + coordinates_.size();
  }
  /// Whether more instances have that name, or are proxies of it.
  bool has_more_instances(std::string_view name, std::size_t limit) const;
  /// Whether the node has more services and checks.
  bool has_more_on_node(std::string_view node, std::size_t limit) const;
  bool has_more_sessions(std::string_view node, std::size_t limit) const;
  /// Whether `checks_in_state` examines more checks.
  bool has_more_in_state(std::string_view state, std::size_t limit) const;

  /// Copies of the trees that have each record once, to compare them with later
  /// ones.
  struct record_trees {
    radix_tree<node_ptr> nodes;
    radix_tree<service_ptr> services;
    radix_tree<check_ptr> checks;
    radix_tree<session_ptr> sessions;
  };
  record_trees records() const {
    return {nodes_, services_, checks_, sessions_};
  }

  // -- the indexes of results -------------------------------------------------
  modify_index nodes_changed() const { return indexes_.nodes; }
  modify_index services_changed() const { return indexes_.services; }
  modify_index checks_changed() const { return indexes_.checks; }
  modify_index sessions_changed() const { return indexes_.sessions; }
  modify_index coordinates_changed() const { return indexes_.coordinates; }
  /// For health and catalogue queries about one service.
  modify_index service_changed(std::string_view name, bool with_checks) const;
  modify_index connect_changed(std::string_view name) const;

  // -- commands --------------------------------------------------------------
  /// Collects the records that commands change, until `take_edits`. A copy of
  /// the table includes them, so a rollback also discards its edits.
  void collect_edits() { edits_.emplace(); }
  /// Empty if a restored table has replaced this one meanwhile.
  catalog_edits take_edits();
  /// Adds the sessions that end because of the command to `ended`. With
  /// `awaits_confirmation`, an unconfirmed failure of a check ends none.
  status apply(modify_index at, const model::catalog_register& command,
               model::change_set& changes, std::vector<model::session>& ended,
               bool awaits_confirmation = false);
  status apply(modify_index at, const model::catalog_deregister& command,
               model::change_set& changes, std::vector<model::session>& ended);
  /// Sets one record of a transaction. After an error the table is unusable,
  /// and the caller must restore the previous one.
  status set(modify_index at, const model::node& given,
             model::change_set& changes, std::vector<model::session>& ended);
  status set(modify_index at, const model::service& given,
             model::change_set& changes, std::vector<model::session>& ended);
  status set(modify_index at, const model::check& given,
             model::change_set& changes, std::vector<model::session>& ended);
  status apply(modify_index at, const model::session_create& command,
               model::change_set& changes);
  /// The ended session; nothing if there is none with that id.
  std::optional<model::session> apply(modify_index at,
                                      const model::session_destroy& command,
                                      model::change_set& changes);
  /// Advances the indexes of queries that return these instances, after a
  /// change of the data that reads add to them.
  void touch(modify_index at, const std::vector<service_ptr>& instances,
             model::change_set& changes);
  /// Drops the mesh index of a service, unless it has instances in the mesh.
  void prune_connect_index(std::string_view target);
  /// Prunes all that have not changed after the index.
  void reap_connect_indexes(modify_index upto);
  std::uint64_t connect_index_bytes() const { return connect_changed_.bytes(); }
  /// Unknown nodes are skipped.
  void apply(modify_index at, const model::coordinate_update& command,
             model::change_set& changes);

  // -- for snapshots ---------------------------------------------------------
  struct table_indexes {
    modify_index nodes = 0;
    modify_index services = 0;
    modify_index checks = 0;
    modify_index sessions = 0;
    modify_index last_extinction = 0;
    modify_index coordinates = 0;
    friend bool operator==(const table_indexes&,
                           const table_indexes&) = default;
  };

  const table_indexes& indexes() const { return indexes_; }
  const auto& node_records() const { return nodes_; }
  const auto& check_records() const { return checks_; }
  const auto& session_records() const { return sessions_; }
  const auto& coordinate_records() const { return coordinates_; }
  const auto& service_indexes() const { return service_changed_; }
  const auto& connect_indexes() const { return connect_changed_; }
  const auto& service_records() const { return services_; }
  /// Visit (key, record), starting with the first key that is not
  /// before `from`, until the visitor returns false. The key serves only to
  /// continue.
  template <class Visitor>
  void each_service_from(std::string_view from, Visitor&& visit) const {
    services_.each_from(from, visit);
  }

  /// Fill an empty catalogue, in this order, because records must come after
  /// those that they refer to. `errc::corrupt` for a record that no catalogue
  /// can contain.
  void restore(const table_indexes& indexes) { indexes_ = indexes; }
  status restore_service_index(const std::string& name, modify_index at);
  status restore_connect_index(const std::string& target, modify_index at);
  status restore(model::node record);
  status restore(model::service record);
  status restore(model::check record);
  status restore(model::session record);
  status restore(model::node_coordinate record);

  void check_invariants() const;

private:
  struct transition; // one command being applied; see catalog_table.cpp
  friend struct transition;

  // These replace a record in its tree and in the secondary indexes. Either
  // version may be null. See catalog_indexes.cpp.
  void store(const node_ptr& old, const node_ptr& next);
  void store(const service_ptr& old, const service_ptr& next);
  void store(const check_ptr& old, const check_ptr& next);
  void store(const session_ptr& old, const session_ptr& next);
  void count_instance(const model::service& instance,
                      const model::check_list& checks, count_change change);
  void count_sidecars(const model::service& of, count_change change);
  void count_check(const model::check& record, count_change change);
  static std::string address_prefix(std::string_view address);
  static std::string name_prefix(std::string_view name);

  /// False only if applying the command is certain to succeed.
  bool may_reject(const model::catalog_register& command) const;
  /// False only if `service_tags` is the same with and without the instance.
  bool affects_service_list(const model::service& instance) const;
  bool remove_coordinates(const std::string& folded_node);
  /// The tags of the instances with exactly that name, as they first occur.
  std::vector<std::string> tags_of(const std::string& name,
                                   std::size_t count) const;

  sized_tree<node_ptr> nodes_;             // folded name
  radix_tree<std::string> node_ids_;       // folded id -> folded name
  sized_tree<service_ptr> services_;       // folded node \0 id
  radix_tree<service_ptr> by_name_;        // folded name \0 folded node \0 id
  radix_tree<service_ptr> by_connect_;     // folded target \0 folded node \0 id
  sized_tree<check_ptr> checks_;           // folded node \0 id
  radix_tree<check_ptr> service_checks_;   // folded node \0 service \0 id
  key_index named_checks_;                 // folded service name
  sized_tree<session_ptr> sessions_;       // id
  radix_tree<session_ptr> node_sessions_;  // folded node \0 id
  sized_tree<coordinate_ptr> coordinates_; // folded node \0 folded segment
  radix_tree<modify_index> service_changed_; // folded name
  sized_tree<modify_index> connect_changed_; // folded target
  key_index node_addresses_;
  key_index by_address_;     // of services
  key_index by_kind_;        // of services
  key_index by_destination_; // folded node \0 target id
  key_index failing_checks_; // status
  instance_census instance_census_;
  name_counts service_names_; // folded
  name_counts mesh_kinds_;
  name_counts check_names_;
  std::size_t billable_ = 0;
  std::size_t ttl_sessions_ = 0;
  table_indexes indexes_;
  std::optional<catalog_edits> edits_;
};

/// Whether an instance belongs to a service in the mesh.
bool is_connect(const model::service& service);

/// Whether the catalog finds the node by its ID. Imported nodes may share an
/// ID, because the instances of a renamed node arrive in several batches.
bool has_unique_id(const model::node& node);

/// Whether the records are equal, apart from the indexes that the table
/// assigns.
template <class Record>
bool is_same(Record a, const Record& b) {
  a.created = b.created;
  a.modified = b.modified;
  return a == b;
}

/// The escaped parts, each followed by a zero byte: the common prefix of all
/// keys that begin with these parts.
std::string joined(std::initializer_list<std::string_view> parts);

/// The escaped parts with a zero byte between them: the key of one record.
std::string record_key(std::initializer_list<std::string_view> parts);

/// Eight bytes that sort like the index.
std::string index_key(modify_index index);

} // namespace praetor::storage
