#pragma once

// The agent owns this node's services and checks: it registers and persists
// them, runs the checks, and syncs them to the catalog (anti-entropy).
//
// It also receives every request of the agent API, because the ACL rules depend
// on the registered services. After the ACL check, it passes requests about
// other concerns to its components.

#include "actors/agent/components.hpp"
#include "actors/agent/context.hpp"
#include "actors/agent/registration_memory.hpp"
#include "actors/serving/http/own_api.hpp"
#include "protocol/agent/core.hpp"
#include "protocol/agent/failure_holds.hpp"
#include "protocol/base/fair/fair_quota.hpp"
#include "protocol/model/mesh/config_entry.hpp"
#include "protocol/model/sync_fence.hpp"

namespace praetor::actors {

using agent::sync_again;
using agent::sync_interval;

/// A check that reaches its service through a listener of the sidecar proxy.
struct exposed_check {
  std::string proxy;   // the sidecar's service ID
  std::string address; // of the listener
  model::exposed_path path;
  friend bool operator==(const exposed_check&, const exposed_check&) = default;
};

/// Tracks the configuration entries that supply defaults to local proxies. A
/// server polls its own state, and a client agent runs a blocking query.
struct proxy_defaults {
  bool is_poll_scheduled = false;
  bool is_query_pending = false;
  std::optional<query_watch> watch; // while there are proxies
  modify_index fetched_index = 0;
  modify_index merged_index = 0; // of the entries that the proxies reflect
  std::optional<model::config_entry_list> fetched_entries;
};

/// Limits the blocking queries on local services, which outlast their clients.
inline constexpr std::size_t service_queries_max = 65'536;

/// The search for the node that has a service ID which this agent lacks.
struct owner_lookup {
  std::string id;
  std::string token;
  http::rendered_ptr fallback; // the response if no node is found
  agent_reply promise;
  std::uint64_t ticket = 0;
  timer_id timeout{};
  own_api api;
};

struct running_checker {
  health_checker_actor actor;
  model::packed_definition definition; // as it is probed
  bool is_from_files = false;
};

/// Of an instance that is overdue for automatic deregistration.
struct deregistration_pause {
  instant next_query{}; // of the floor; the maximum while one is pending
  instant ends{};
};

/// A request to reload, which waits for the servers' verdict on the
/// definitions.
struct pending_reload {
  agent_reply promise;
  http::rendered_ptr response; // without the warnings
};

struct container_registry;

struct agent_state {
  agent_state() = default;
  static inline const char* name = "agent";

  /// A hash-based blocking query on one service.
  struct service_query {
    agent_reply promise;
    http::agent::get_service request;
    bool pretty = false;
    timer_id timeout;
    quota_lease lease;
  };

  agent_context_ptr context;
  agent_components components;
  prng rng{1};

  model::node node; // this node's catalog record, updated by reloads
  /// The configuration whose tokens and bootstrap entries are applied.
  std::shared_ptr<const agent_config> applied_config;
  agent::core core;
  const model::local_state& local = core.local();
  registration_memory memory;
  bool is_carrying_out = false; // guards `carry_out` against recursion
  timer_id next_sync{};
  /// Records whose sync was denied by ACLs since the last anti-entropy run.
  std::set<std::string> blocked;
  std::size_t syncs_in_progress = 0;
  bool is_displaced = false; // another live host has this node in the catalog
  std::string sync_error;    // the latest since the last anti-entropy run
  bool has_blocked_tag = false; // see `gossip::sync_blocked_tag`
  model::fence_issuer fences;
  agent::failure_holds holds;
  timer_id hold_timer{};

  std::map<std::string, running_checker> checkers; // by check ID
  std::shared_ptr<const checker_means> means;      // shared by all checkers
  /// Set once the checks of the start are running.
  std::optional<health::probe_budget> first_probes;
  bool is_stopping = false; // the checkers have stopped and no more may start
  std::map<std::string, exposed_check> exposed_checks; // by check ID
  proxy_defaults defaults;
  std::map<std::string, deregistration_pause> pauses; // by service ID
  /// Null unless `docker.register` is set.
  std::shared_ptr<container_registry> containers;

  std::vector<std::string> file_warnings; // from the last start or reload
  std::vector<std::string> warnings;      // about all definitions, as reported
  bool has_compared_files = false; // with the catalog, since they were read

  std::uint64_t next_ticket = 1; // the next key in the three maps below
  std::map<std::uint64_t, pending_reload> reloads;
  /// Called when a change has reached the disk and the catalog, with the disk's
  /// error message or an empty string.
  std::map<agent::waiter, std::function<void(const std::string&)>> waiters;
  std::map<std::uint64_t, service_query> service_queries;
  fair_quota service_query_quota{service_queries_max};
  std::unique_ptr<owner_lookup> pending_owner_lookup;
  /// Requests to leave the cluster, which are answered once the node has left.
  std::vector<agent_reply> leavers;
};

/// With the timers of the held failures, the listener watch and reloads.
using timed_agent_actor =
    agent_actor::extend<caf::reacts_to<at::tick>, caf::reacts_to<at::watch>,
                        caf::reacts_to<at::reload, std::uint64_t>>;
using agent_ptr = io::pinned_ptr<timed_agent_actor, agent_state>;

timed_agent_actor::behavior_type agent(agent_ptr self,
                                       agent_context_ptr context);

/// Executes the core's output. Must follow every call into the core.
void carry_out(agent_ptr self);
/// Replaces `carry_out` after services or checks have changed. It also updates
/// proxy defaults and exposed checks, and wakes blocking queries.
void on_change(agent_ptr self);

inline agent_reply answer_later(agent_ptr self) {
  return self->make_response_promise<http::rendered_ptr>();
}
inline agent_reply answer_now(agent_ptr self, http::rendered_ptr response) {
  auto promise = answer_later(self);
  promise.deliver(std::move(response));
  return promise;
}

// -- registration.cpp: adding and removing services --------------------------

/// Validates a registration and applies the limits. If it passes, the result is
/// null and `sidecar` has the sidecar that it defines.
http::rendered_ptr
refuse_registration(agent_state& state,
                    const http::agent::register_service& call,
                    const std::optional<std::string>& token,
                    std::optional<model::service_definition>& sidecar);

/// These also update `agent_state::memory`.
status add_service(agent_state& state, model::service_definition definition,
                   bool replaces_checks, agent::waiter whose = 0);
void retire(agent_ptr self, const std::string& service);

/// Returns false if there are warnings about the definitions.
bool take_definitions(agent_ptr self, const local_definitions& wanted);

// -- warnings.cpp: definitions that are accepted, but probably wrong ---------

/// Logs the new warnings, and passes all to `doctor`.
void report_definitions(agent_state& state);
/// These precede a registration by the API, and return its response.
http::rendered_ptr
review_registration(const agent_state& state,
                    const model::service_definition& definition);
http::rendered_ptr
review_registration(const agent_state& state,
                    const model::check_definition& definition);
http::rendered_ptr review_removal(const agent_state& state,
                                  const std::string& check_id);

/// PUT /v1/agent/reload.
agent_reply reload_files(agent_ptr self);
/// Answers the pending reloads, unless the definitions are still being synced.
void answer_synced_reloads(agent_state& state);
void answer_reload(agent_state& state, std::uint64_t ticket);

// -- docker/containers.cpp: the services of containers -----------------------

/// Applies `docker.register`, once the saved services are restored. `on_change`
/// must follow.
void follow_containers(agent_ptr self, bool has_rebooted);
/// Leaves the services registered.
void stop_following_containers(agent_ptr self);

// -- auto_deregistration.cpp: DeregisterCriticalServiceAfter -----------------

/// Deregisters an overdue instance, unless the floor of its service is holding.
/// Its checker repeats the call every second.
void on_retire(agent_ptr self, const std::string& service);

// -- service_owner.cpp: the node that has an unknown service ID --------------

/// Responds with an error that names the node, or else with `fallback`.
agent_reply refuse_unknown_service(agent_ptr self, const std::string& id,
                                   const std::string& token,
                                   http::rendered_ptr fallback);
void on_owner_lookup_timeout(agent_state& state, std::uint64_t ticket);

// -- queries.cpp: reads of the local services and checks ---------------------

/// GET /v1/agent/service/:id, which blocks while the content hash is unchanged.
agent_reply get_local_service(agent_ptr self,
                              const http::agent::get_service& query,
                              bool pretty, client_id client);
/// Answers the blocking queries whose service has changed.
void wake_service_queries(agent_state& state);
void on_service_query_timeout(agent_state& state, std::uint64_t ticket);
/// GET /v1/agent/connect/proxies.
http::rendered_ptr list_local_proxies(const agent_state& state, bool pretty);
local_summary summarize(const agent_state& state);
/// Whether the event's node, service and tag filters match this node.
bool is_event_target(const agent_state& state, const model::user_event& event);

// -- sync.cpp: anti-entropy --------------------------------------------------

/// Proposes the command, unless ACLs would deny it.
void propose(agent_ptr self, const agent::proposal& what);
/// Compares the catalog with the local state and repairs the differences.
void compare(agent_ptr self);
/// Lets the periods of anti-entropy follow the size of the LAN pool.
void follow_cluster_size(agent_ptr self);
/// Proposes this server's Autopilot settings if the cluster has none yet.
void propose_defaults(agent_ptr self);

// -- checks.cpp: health checkers ---------------------------------------------

/// Returns the error message for an invalid check, or an empty string.
std::string check_fault(const model::check_definition& definition);
health::limits check_limits(const agent_state& state);
/// `batch_size` is the number of checks that start together.
void start_checker(agent_ptr self, const std::string& id,
                   std::size_t batch_size = 1);
void stop_checker(agent_ptr self, const std::string& id);
void on_report(agent_ptr self, const check_report& news);
/// A TTL report counts for all checks that were defined with its ID and that
/// its token may write. Returns the report for the first, and sends the others.
/// A deregistration removes one of them. Empty for any other request.
std::optional<http::agent::request>
resolve_shared_check(agent_ptr self, const http::agent_action& action);

// -- outages.cpp: failures that an outage may have caused --------------------

void on_lead(agent_ptr self, bool has_leader);
void on_hold_timer(agent_ptr self);
/// Executes the output of `agent_state::holds`. `carry_out` must follow.
void apply_holds(agent_ptr self);
/// Holds the failures that the catalog lacks after a restore or a restart.
void hold_unlisted_failures(agent_ptr self,
                            const agent::check_lookup& in_catalog);
/// These two precede `core::on_status`.
void review_report(agent_ptr self, const model::local_check& check,
                   const check_report& report);
void review_heartbeat(agent_ptr self, const std::string& id,
                      const std::string& status);

// -- aliases.cpp: alias checks of other nodes --------------------------------

/// Reads the aliased node's services and checks and passes them to the core.
void look(agent_ptr self, const agent::look& asked);
/// Parses a server's response about a node; empty if the node does not exist.
result<std::optional<agent::seen_node>> read_seen_node(std::string_view body);

// -- persistence.cpp: registrations on disk ----------------------------------

void save_files(agent_ptr self, const agent::output& out);

// -- tokens.cpp: the agent's own ACL tokens ----------------------------------

agent_reply set_token(agent_ptr self, const http::agent::set_token& asked);
/// The tokens that anti-entropy uses.
agent::tokens tokens_of(const agent_context& context);

/// Applies the tokens and bootstrap entries of a reloaded configuration, once.
void apply_reloaded_config(agent_ptr self);

// -- defaults.cpp: central service configuration -----------------------------

/// Merges the defaults of configuration entries into the local proxies, and
/// keeps watching the entries as long as there are such proxies.
void follow_defaults(agent_ptr self);

// -- exposed_checks.cpp: checks that go through a sidecar --------------------

/// Gives a port to each HTTP and gRPC check whose sidecar has `Expose.Checks`.
void expose_checks(agent_ptr self);
/// The check's definition, redirected to its exposed port if it has one.
model::packed_definition as_probed(const agent_state& state,
                                   const std::string& id);
/// The proxy with an exposed path for each check that goes through it.
model::service with_exposed_checks(const agent_state& state,
                                   model::service proxy);

} // namespace praetor::actors
