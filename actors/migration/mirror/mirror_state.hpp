#pragma once

// The state of the leader's catalog mirror, shared by the files of this
// directory. Changes on either side only queue a node's name. Its sync then
// reads both sides anew, so it never acts on an outdated list.

#include "actors/migration/bridge.hpp"
#include "actors/runtime/blocking_worker.hpp"
#include "http/records/migration/consul_catalog.hpp"
#include "protocol/base/query_watch.hpp"

namespace praetor::actors::mirror {

/// The pause after a failure, and between checks of the contact with Consul.
inline constexpr span retry_interval = std::chrono::seconds(1);

using on_status = std::function<void(const status&)>;

/// A node that exists on at least one side.
struct tracked_node {
  std::optional<model::node_records> base; // see `mirror_input`
  /// Of what the last sync read from Consul; see `http::node_versions`.
  std::uint64_t services_version = 0;
  std::uint64_t checks_version = 0;
  /// When the next sync may start; empty if none is needed.
  std::optional<instant> due;
  std::optional<instant> outdated_since;
  /// Until when a starting agent's records are left alone.
  std::optional<instant> grace_end;
  bool is_syncing = false;
  std::string error;
  /// The records cause the error, so it lasts until they change.
  bool is_rejected = false;
  span retry_delay{};
  std::vector<std::string> skipped; // see `http::read_consul_node`
  model::mirror_side error_target = model::mirror_side::praetor;
  std::vector<on_status> waiters;         // for the next sync that starts
  std::vector<on_status> current_waiters; // for the running one
};

/// A request to Consul that is repeated for as long as the mirror runs.
struct repeated_read {
  /// Failures reach `migrate status` and `doctor` through `bridge.progress`.
  repeated_read(const bridge_context& bridge, const char* name,
                span interval = {});

  query_watch watch;
  instant due{}; // `instant::max()` while in flight
  http::node_versions versions;
};

struct invitation {
  instant first{};
  instant due{};
};

/// All maps have node names in lower case as keys, unless noted otherwise.
struct mirror_state : bridge_context {
  mirror_state() = default;
  mirror_state(const mirror_state&) = delete;
  mirror_state& operator=(const mirror_state&) = delete;
  ~mirror_state();
  static inline const char* name = "catalog_mirror";

  std::map<std::string, tracked_node> nodes;
  std::size_t syncs_in_flight = 0;
  std::string next_turn; // the name at which the search for due nodes starts
  storage::catalog_table::record_trees seen_records;
  model::migration_phase phase = model::migration_phase::coexisting;
  std::uint64_t epoch = 0;
  /// Until then, syncs remove copies. The mirror resumes afterwards, in case
  /// `migrate finish` has failed to remove the record.
  std::optional<instant> cleanup_end;
  instant waiters_deadline{};

  repeated_read contact{*this, "migration-contact", retry_interval / 2};
  repeated_read node_list{*this, "migration-nodes"};
  repeated_read check_list{*this, "migration-checks"};
  repeated_read service_list{*this, "migration-services"};
  repeated_read instance_list{*this, "migration-instances"};
  modify_index services_index = 0; // the newest known one of Consul's table
  modify_index compared_index = 0; // its value before the last `instance_list`
  instant compared_at{}; // earlier changes of services are queued or synced
  blocking_worker list_parser;
  instant contact_at{};
  bool has_marked_stale = false;
  http::consul_member_map consul_members;
  std::map<node_id, std::string> consul_node_ids; // of originals, to names
  http::node_versions consul_sessions;
  std::set<std::string> unknown_fields;

  /// The output of this server's check in Consul, with the time.
  std::string heartbeat;
  instant heartbeat_due{};
  std::map<std::string, invitation> invitations; // by gossip address
  instant members_due{};

  bool is_cleaning_up() const { return cleanup_end.has_value(); }
};

using mirror_actor =
    catalog_mirror_actor::extend<caf::reacts_to<at::tick>,
                                 /// To itself: a sync has ended.
                                 caf::reacts_to<at::flush>>;
using mirror_ptr = io::pinned_ptr<mirror_actor, mirror_state>;

// -- consul_reads.cpp

using on_response = std::function<void(const consul_response&)>;
void call_consul(mirror_ptr self, consul_request call, const on_response& done);
void read_consul(mirror_ptr self, std::string target, const on_response& done);
std::string node_services_path(const std::string& name);

/// Starts the repeated reads that are due. They queue the nodes that changed.
void watch_consul(mirror_ptr self);
/// Whether all repeated reads work. If not, the copies stay as they are.
bool is_connected(const mirror_state& state);
/// The error of a repeated read; empty if there is none.
std::string connection_error(const mirror_state& state);
/// Checks that Consul has a leader, and that ACLs do not hide its catalog.
void verify_access(mirror_ptr self, const on_status& done);
void refresh_consul_members(mirror_ptr self, const on_status& done);
void refresh_consul_sessions(mirror_ptr self, const on_status& done);
void refresh_consul_nodes(mirror_ptr self, const on_status& done);
void refresh_consul_checks(mirror_ptr self, const on_status& done);
void refresh_consul_services(mirror_ptr self, const on_status& done);

// -- node_sync.cpp

void queue_node(mirror_state& state, const std::string& name);
void start_due_syncs(mirror_ptr self);
void write_locally(mirror_ptr self, const model::command& change,
                   const on_status& done);

// -- reports.cpp

std::string node_error_prefix(const std::string& name);

/// Updates the skipped records in `progress`, and reports all of the bridge's
/// copies to the job board.
void report_jobs(const mirror_state& state);

// -- hosts.cpp

/// Reports the hosts on each side, and invites those that are on neither.
void survey_hosts(mirror_ptr self, const on_status& done);

} // namespace praetor::actors::mirror
