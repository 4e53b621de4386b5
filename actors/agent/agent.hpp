#pragma once

#include "actors/acl/ask_rights.hpp"
#include "actors/agent/health_checker.hpp"
#include "actors/base/clock.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/config.hpp"
#include "actors/transport/carrier.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/messages/gossip_interfaces.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/messages/proxy_board.hpp"
#include "actors/metrics/metrics.hpp"
#include "actors/backup/backup_report.hpp"
#include "actors/serving/cache/response_cache.hpp"
#include "protocol/agent/core.hpp"
#include "protocol/gossip/recent_failures.hpp"

namespace praetor::actors {

using agent::sync_again;
using agent::sync_interval;

/// How often this node says where it is: so that all together do it 64 times
/// a second at most, but no more often than this (Consul's).
inline constexpr span coordinate_interval = std::chrono::seconds(15);
inline constexpr std::size_t coordinates_per_second = 64;
/// How often gauges are sent to who gathers them (Consul's).
inline constexpr span gauges_interval = std::chrono::seconds(1);

/// When it does so first in -dev, where somebody waits for it.
inline constexpr span coordinate_interval_dev = std::chrono::seconds(1);

/// Clients that wait for the next event, each with an open connection: far
/// above what the watches of one machine are.
inline constexpr std::size_t event_waiters_max = 16'384;

/// Who this agent is; fixed while it runs.
struct agent_facts {
  agent_config config; // with node name, id and ports as they came out
  std::string version;
  model::node node; // as the catalogue shall show it
};

struct agent_parts {
  std::shared_ptr<const agent_facts> facts;
  cluster_client_actor cluster;
  gossip_prober_actor lan;
  gossip_prober_actor wan;              // of servers that have one
  datacenters_actor datacenters;        // none: there is only ours
  local_store_actor store;              // none: nothing is kept
  coordinate_batcher_actor coordinates; // none: a client, who asks a server
  std::shared_ptr<published_state> readers;
  clock* time = nullptr;
  io::loop* where = nullptr;          // of the checkers; null in tests
  std::vector<const io::loop*> loops; // all of the node, in their order
  probe_starter start_probe;
  std::shared_ptr<metrics_registry> measured =
      std::make_shared<metrics_registry>();
  std::uint64_t seed = 1;
  /// For what outlives us.
  std::function<std::uint64_t()> wall_ms = wall_now_ms;
  /// Carried out when a client asks for it.
  std::function<status()> on_reload;
  std::function<void()> on_leave;
  access_control* access = nullptr; // of the same loop; null: none
  std::shared_ptr<token_store> tokens;
  std::shared_ptr<const backup_reports> backups = no_backups();
  /// When the certificate of the files ends, in seconds since 1970; 0: there is
  /// none.
  std::function<std::int64_t()> certificate_end = [] { return 0; };
  io::carrier* carrier = nullptr; // null: there are no other nodes
  /// Tells when a change is proposed, for the journal; none: commands name
  /// neither time nor author.
  std::function<wall_ns()> wall;
  /// Those of all loops.
  std::function<std::vector<blocking_queries_actor>()> watches;
  std::shared_ptr<proxy_board> proxies = std::make_shared<proxy_board>();
};

struct agent_mesh;
struct open_order;

/// The agent's own services and checks, and what it says of itself.
struct agent_state {
  agent_state() = default;
  static inline const char* name = "agent";

  struct hash_watcher {
    caf::typed_response_promise<http::rendered_ptr> promise;
    http::agent::get_service asked;
    bool pretty = false;
    timer_id timer;
  };

  // Somebody waits until the index of events is another.
  struct event_waiter {
    caf::typed_response_promise<http::rendered_ptr> promise;
    http::agent::list_events asked;
    bool pretty = false;
    timer_id timer;
    model::rights who;
  };

  std::shared_ptr<agent_parts> parts;
  agent::core core; // decides
  const model::local_state& local = core.local();
  bool is_carrying_out = false;
  bool is_stopping = false; // its checkers have ended, and none begins
  /// Called when the disk and the catalogue have a change, with the fault of
  /// the disk.
  std::map<agent::waiter, std::function<void(const std::string&)>> waiters;
  std::shared_ptr<const checker_means> means; // of the checkers
  std::map<std::string, health_checker_actor> checkers;
  std::map<std::uint64_t, hash_watcher> watchers;
  /// Clients who asked the node to leave, until it has.
  std::vector<caf::typed_response_promise<http::rendered_ptr>> leavers;
  std::uint64_t next_ticket = 1;
  std::uint64_t gauges_ticket = 0; // of when they are sent next
  prng chance{1};
  timer_id next_sync{};
  model::event_buffer events;
  /// What ACLs have kept out of the catalogue since the latest comparison.
  std::set<std::string> blocked;
  std::map<std::uint64_t, event_waiter> event_waiters;
  model::coordinate place;          // of this node, when it was told last
  std::shared_ptr<agent_mesh> mesh; // mesh.hpp
  gossip::recent_failures failures; // of members
  std::map<std::string, std::shared_ptr<open_order>> orders; // by id
};

using agent_ptr = io::pinned_ptr<agent_actor, agent_state>;

agent_actor::behavior_type agent(agent_ptr self,
                                 std::shared_ptr<agent_parts> parts);

/// Carries out what the core decided. Whoever calls the core calls this
/// afterwards.
void carry_out(agent_ptr self);
/// The same after services or checks came, changed or went: merges defaults
/// into new proxies, and tells those who wait for a change.
void on_change(agent_ptr self);
/// Answers those who wait for a service to change, if it has.
void answer_hash_watchers(agent_ptr self);

// -- registration.cpp: what the configuration files say ----------------------

/// False when they are refused; then all stays as it was.
bool take_definitions(agent_ptr self, const local_definitions& wanted);

// -- sync.cpp: the catalogue follows the agent -------------------------------

/// Sends the command, unless access control would refuse it.
void propose(agent_ptr self, const agent::proposal& what);
/// Compares the catalogue with what the agent knows.
void compare(agent_ptr self);
/// The rules of this node's files become those of a cluster without any.
void propose_defaults(agent_ptr self);

// -- checks.cpp: its checks --------------------------------------------------

/// Why the check cannot be, for a client; empty when it can.
std::string check_fault(const model::check_definition& definition);
health::limits check_limits(const agent_state& state);
void start_checker(agent_ptr self, const std::string& id);
void stop_checker(agent_ptr self, const std::string& id);
void on_report(agent_ptr self, const check_report& news);

// -- aliases.cpp: other nodes, whose checks are repeated ---------------------

void look(agent_ptr self, const agent::look& asked);
/// What a server says of a node, or nothing when it is not there.
result<std::optional<agent::seen_node>> read_seen_node(std::string_view body);

// -- persistence.cpp: what the agent was told over its API is kept -----------

void save(agent_ptr self, const agent::file_change& change);

// -- responses.cpp: what the agent tells of itself ---------------------------

/// What the pools tell of themselves; null: there is none.
struct known_pools {
  gossip_members_ptr lan;
  gossip_members_ptr wan;
};
http::rendered_ptr render_self(const agent_state& state,
                               const known_pools& pools, bool pretty);
/// The WAN of a node that has no pool there: itself, if it is a server.
http::rendered_ptr render_members(const agent_state& state,
                                  const std::string& filter, bool pretty);
/// Lists have what `who` may see; null: all.
http::rendered_ptr render_members(const gossip_members& known,
                                  const std::string& filter, bool pretty,
                                  const model::rights& who = {});
http::rendered_ptr render_services(const agent_state& state,
                                   const std::string& filter, bool pretty,
                                   const model::rights& who = {});
http::rendered_ptr render_checks(const agent_state& state,
                                 const std::string& filter, bool pretty,
                                 const model::rights& who = {});
http::rendered_ptr render_service(const agent_state& state,
                                  const std::string& id, bool pretty);
/// A fingerprint of what a client would see of the service; empty: none.
std::string content_hash(const agent_state& state, const std::string& id);
http::rendered_ptr render_health(const agent_state& state,
                                 const http::agent::health_by_id& asked,
                                 bool pretty);
http::rendered_ptr render_health(const agent_state& state,
                                 const http::agent::health_by_name& asked,
                                 bool pretty);

// -- members.cpp: what members are there, and how that changes ---------------

using agent_reply = caf::typed_response_promise<http::rendered_ptr>;
inline agent_reply answer_later(agent_ptr self) {
  return self->make_response_promise<http::rendered_ptr>();
}
inline agent_reply answer_now(agent_ptr self, http::rendered_ptr answer) {
  auto promise = answer_later(self);
  promise.deliver(std::move(answer));
  return promise;
}
agent_reply show_self(agent_ptr self, bool pretty);
agent_reply show_members(agent_ptr self, const http::agent::members& asked,
                         bool pretty, const model::rights& who);
agent_reply force_leave(agent_ptr self, const http::agent::force_leave& asked);
agent_reply join_members(agent_ptr self, const http::agent::join& asked);

// -- keyring.cpp: the keys of gossip -----------------------------------------

/// Servers of other datacenters are asked on behalf of that token.
agent_reply change_keyring(agent_ptr self, const http::agent::keyring& asked,
                           bool pretty, const std::string& token);

// -- events.cpp: events of users ---------------------------------------------

agent_reply fire_event(agent_ptr self, const http::agent::fire_event& asked,
                       bool pretty);
agent_reply list_events(agent_ptr self, const http::agent::list_events& asked,
                        bool pretty, const model::rights& who);
void on_news(agent_ptr self, const pool_event& news);
/// False when it is no wait for an event.
bool end_event_wait(agent_ptr self, std::uint64_t ticket);

// -- coordinates.cpp: where this node and others are -------------------------

/// Says where this node is, now and again after a while.
void tell_place(agent_ptr self);
/// In a pool of so many; 0: for the first time.
void tell_place_later(agent_ptr self, std::size_t members);
agent_reply show_datacenters(agent_ptr self, bool pretty);

// -- tokens.cpp: on whose behalf this agent does something -------------------

agent_reply set_token(agent_ptr self, const http::agent::set_token& asked);
/// Those that the core needs.
agent::tokens tokens_of(const agent_parts& parts);
/// For the agent's own business.
std::string own_token(const agent_state& state);

// -- servers.cpp: what all servers measure ------------------------------------

agent_reply report_servers(agent_ptr self, http::agent::health_form form,
                           bool pretty, const std::string& token);

/// Asks each server for a list, and answers with what each has said.
agent_reply ask_servers(agent_ptr self, const std::string& target,
                        bool is_list_of_one, bool pretty,
                        const std::string& token);

// -- watchers.cpp: who waits for a key or a service --------------------------

agent_reply report_watchers(agent_ptr self,
                            const http::agent::list_watchers& asked,
                            bool pretty, const std::string& token);

// -- host.cpp: what the machine tells ----------------------------------------

http::rendered_ptr render_host(bool pretty);

// -- metrics.cpp: numbers for dashboards -------------------------------------

agent_reply show_profile(agent_ptr self, const http::agent::profile& asked);

http::rendered_ptr render_metrics(const agent_state& state,
                                  const http::agent::metrics& asked,
                                  bool pretty);
/// Hands the gauges to the sender of metrics, if there is one, now and again.
void send_gauges(agent_ptr self);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::shared_ptr<praetor::actors::agent_parts>)
