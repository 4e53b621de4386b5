#pragma once

// What a route asks of the node, as one variant: the route decides, the
// session's actor carries out. A rendered answer is shared by all who asked
// the same, so it is encoded once.

#include "http/message.hpp"
#include "http/migration_action.hpp"
#include "http/node_context.hpp"
#include "http/read_options.hpp"
#include "http/transfer_step.hpp"
#include "protocol/base/outlined_variant.hpp"
#include "protocol/model/acl/authorizer.hpp"
#include "protocol/model/command.hpp"
#include "protocol/model/definition.hpp"
#include "protocol/model/key_restore.hpp"
#include "protocol/model/query.hpp"
#include "protocol/model/stamp.hpp"
#include "protocol/model/user_event.hpp"

#include <functional>
#include <memory>
#include <variant>

namespace praetor::http {

/// An encoded answer without what differs between connections.
struct rendered {
  int status = 200;
  /// Empty: no Content-Type header at all, as Consul leaves it out of answers
  /// without a body.
  std::string content_type;
  std::vector<header> headers;
  std::shared_ptr<const std::string> body;
  modify_index index = 0; // of the read behind it
  /// The response stays open, and the request is repeated for its next part.
  bool is_periodic = false;

  /// The body in the gzip coding, made when first asked for. Only on the
  /// thread that the answer belongs to.
  const std::shared_ptr<const std::string>& compressed() const;

private:
  mutable std::shared_ptr<const std::string> compressed_;
};

using rendered_ptr = std::shared_ptr<const rendered>;

/// In what shape records are shown, where there are several.
enum class read_form : std::uint8_t {
  plain,
  summaries,         // of services, for web views
  instance_health,   // of services or nodes, for the web UI
  overview,          // numbers of nodes, services and checks
  first_token,       // of access control, with its secret as "ID", too
  rules,             // of a token, in the current syntax
  decision,          // of an intention: whether it allows a connection
  pem,               // certificates one after another
  settings,          // of the authority, instead of its certificates
  expanded,          // a token with the policies and roles that it is linked to
  federation_state,  // of this datacenter, by its mesh gateways
  federation_states, // the same as a list
  mesh_gateways,     // these alone, by datacenter
  events,            // of changes, one after the other
  topology,          // who calls whom in the mesh
  imported_services, // of all peerings
};

/// A read of the replicated state. `cache_key` names the answer: equal keys
/// at equal states give equal bytes.
struct read_action {
  model::read_query query;
  read_options options;
  bool pretty = false;
  bool raw = false;     // kv: the value itself
  bool as_list = false; // catalog/node-services: a list of services
  read_form form = read_form::plain;
  bool tells_consistency = false; // X-Consul-Effective-Consistency
  bool tells_source = true;       // X-Consul-Index and its like
  std::string datacenter = {};    // ours, where the answer names it
  bool shows_wan_addresses = false;
  std::string cache_key;
  bool is_allowed = false; // to who asks, without another look
};

/// A transaction that only reads: it takes no place in the log.
struct transaction_read {
  model::transaction what;
  read_options options;
  bool pretty = false;
};

enum class write_reply : std::uint8_t {
  boolean,
  transaction,
  session, // {"ID": ...}, also of a query
  nothing,
  object, // {}
  virtual_ips,
};

/// How to respond to a write. It is separate from the command, which can be
/// large and is not retained while the write is being replicated.
struct write_response_spec {
  write_reply reply = write_reply::boolean;
  bool pretty = false;
  std::string session_id;   // the ID for `write_reply::session`
  bool tells_fence = false; // an acquired lock returns its fencing token
  /// If set, a successful write responds with the result of this read.
  std::shared_ptr<const read_action> shows = {};
};

struct write_action {
  model::command command;
  write_response_spec response = {};
  std::string token = {};
  /// Set if a migration would forward the request to Consul unchanged.
  std::shared_ptr<const request> origin = {};
};

/// Restores earlier versions of keys.
struct key_restore_action {
  model::key_restore_request asked;
  read_options options = {};
  bool pretty = false;
};

/// Creates or deletes a cluster peering.
struct peering_action {
  enum class verb_of : std::uint8_t { generate_token, establish, remove };
  verb_of verb = verb_of::generate_token;
  std::string name = {};
  model::string_map meta = {};
  std::vector<std::string> external_addresses = {}; // for `generate_token`
  std::string peering_token = {};                   // for `establish`
  bool pretty = false;
  std::string token = {};
};

/// What only this agent knows or does.
namespace agent {

struct register_service {
  model::service_definition definition;
  bool replace_checks = false;
};
struct deregister_service {
  std::string id;
};
struct register_check {
  model::check_definition definition;
};
struct deregister_check {
  std::string id;
};
struct update_check {
  std::string id;
  std::string status;
  std::string output;
};
struct service_maintenance {
  std::string id;
  bool enable = false;
  std::string reason;
};
struct node_maintenance {
  bool enable = false;
  std::string reason;
};
struct list_services {
  std::string filter;
};
struct list_checks {
  std::string filter;
};
struct get_service {
  std::string id;
  std::string hash; // wait while the content still has it
  span wait{};
  bool as_registered = false; // without the defaults of config entries
};
struct health_by_id {
  std::string id;
  bool text = false;
};
struct health_by_name {
  std::string name;
  bool text = false;
};
struct self {};
struct members {
  bool wan = false;
  std::string filter = {};
};
struct metrics {
  bool prometheus = false;
  bool is_stream = false;
};
/// What this process does or has, for `go tool pprof`.
struct profile {
  enum class kind_of : std::uint8_t {
    work,    // the functions in which its threads spend their time
    threads, // where each thread is
    memory,
    actors,
    symbols, // the functions at these addresses
  };
  kind_of kind = kind_of::work;
  bool as_text = false; // for people instead
  span length{};        // of work
  std::vector<std::uint64_t> addresses = {};
};
struct host {};
struct doctor {};
struct explain_dns {
  std::string name; // empty: only report on the token
};
struct reload {};
struct leave {};
struct force_leave {
  std::string name;
  bool prune = false; // and forget it
  bool wan = false;   // only in the WAN pool
};
struct join {
  std::string address;
  bool wan = false;
};
/// What to do with the keys of gossip, on all members of our pools.
struct keyring {
  enum class verb_of : std::uint8_t { list, install, use, remove };
  verb_of verb = verb_of::list;
  std::string key; // raw bytes; empty when they are listed
  bool local_only = false;
};
struct renew_session {
  session_id id;
};
/// The servers, as the leader or (`stale`) this server knows them.
struct raft_configuration {
  bool stale = false;
};
/// One of the two is given.
struct remove_peer {
  std::string id;
  std::string address;
};
struct transfer_leadership {
  std::string id; // empty: whoever is best
};
enum class health_form : std::uint8_t {
  health,
  state,
  reports,    // what each server measures
  own_report, // what the server that is asked measures
};
struct server_health {
  health_form form = health_form::health;
};
enum class status_of : std::uint8_t { leader, peers, datacenters };
struct status {
  status_of what = status_of::leader;
  bool cached = false; // asked of what agents keep
};

/// An event for the members of this datacenter that it concerns.
struct fire_event {
  model::user_event event;
};
/// The events that this agent has seen, when their index is another.
struct list_events {
  std::string name; // empty: all
  std::uint64_t index = 0;
  span wait{};
};
/// A node says where it is in the network.
struct update_coordinate {
  model::node_coordinate where;
};
/// Where the servers of all known datacenters are.
struct datacenter_coordinates {};
/// Another secret for what this agent does by itself, or for its clients.
struct set_token {
  enum class kind : std::uint8_t {
    user,
    agent,
    agent_master,
    replication,
    files,
    dns
  };
  kind which = kind::user;
  std::string secret;
};
/// A fixed response that needs `agent:read`, `agent:write` or `operator:read`.
struct told {
  enum class to : std::uint8_t { readers, writers, operators };
  rendered_ptr answer;
  to whom = to::readers;
};

/// A certificate for a service, when it has another index.
struct leaf_certificate {
  std::string service;
  std::uint64_t index = 0;
  span wait{};
};
/// May that service call this one?
struct authorize {
  std::string source_namespace;
  std::string source;
  std::string target;
  bool denies_by_default = false; // where no intention matches
};
struct set_authority {
  std::string provider;
  std::string config_json;
  bool without_cross_signing = false;
};
/// An intermediate certificate for a secondary datacenter.
struct sign_intermediate {
  std::string request; // PEM
};

struct set_weights {
  std::string id;
  model::service_weights weights;
};
/// An operator's wish for any node, or for one instance there.
struct order {
  enum class verb_of : std::uint8_t { maintenance, weights, deregister };
  verb_of verb = verb_of::maintenance;
  std::string node;
  std::string service_id; // empty: the node itself
  bool enable = false;
  std::string reason;
  model::service_weights weights;
};
/// An agent fetches the order that it has heard of, or says what came of it.
struct order_step {
  std::string id;
  std::string node;
  int status = 0; // 0: it fetches
  std::string body;
};
/// The clients that wait for a key or a service.
struct list_watchers {
  std::string name;
  bool is_service = false;
  bool local_only = false; // those at the server that is asked
};
/// The proxies that get their configuration from this agent, or from any.
struct list_proxies {
  bool of_all = false;
};

using any_request = std::variant<
    register_service, deregister_service, register_check, deregister_check,
    update_check, service_maintenance, node_maintenance, list_services,
    list_checks, get_service, health_by_id, health_by_name, self, members,
    metrics, profile, host, doctor, explain_dns, reload, leave, force_leave,
    join, keyring, renew_session, status, raft_configuration, remove_peer,
    transfer_leadership, server_health, fire_event, list_events,
    update_coordinate, datacenter_coordinates, set_token, told,
    leaf_certificate, authorize, set_authority, sign_intermediate, set_weights,
    order, order_step, list_watchers, list_proxies>;
struct request : any_request {
  using any_request::any_request;
  PRAETOR_OUTLINED_COPIES(request);
};

} // namespace agent

struct agent_action {
  agent::request request;
  bool pretty = false;
  std::string token = {};
  model::rights who = {}; // those of the token, once they are known
  model::author by = {};
};

/// Execute a prepared query, or tell only what would be looked for.
struct query_action {
  model::query_run run;
  bool explain = false;
  read_options options;
  bool pretty = false;
  std::string datacenter; // our own
  bool shows_wan_addresses = false;
  std::string cache_key;
};

enum class snapshot_use : std::uint8_t {
  save,
  save_for_consul, // an archive that Consul restores
  restore,         // from the body
  tell_backups,    // those that the leader makes
};

/// Save the whole state, or put another one in its place.
struct snapshot_action {
  snapshot_use use = snapshot_use::save;
  read_options options;
  /// Restores these parts alone: "kv/app/".
  std::vector<std::string> only = {};
  bool pretty = false;
  bool is_dry_run = false;
  transfer_step step = {};
};

/// Stream the log lines of at least this level until the client goes.
struct monitor_action {
  std::string level;    // upper case
  bool as_json = false; // each line an object
  std::string token = {};
};

/// Nothing to do: the answer is known.
struct reply_action {
  rendered_ptr answer;
};

/// Have a server of another datacenter carry out the whole request.
struct forward_action {
  std::string datacenter;
  rendered_ptr refused; // the answer when no way leads there
};

/// What access control tells beside its records.
namespace acl {

/// Credentials for a token.
struct login {
  std::string auth_method;
  std::string bearer;
  std::string description;
  std::string accessor; // of the new token
  std::string secret;
  wall_ns now = 0;
};
/// Whether the token allows these; all of them are known.
struct authorization {
  std::string resource;
  std::string segment;
  std::string access;
};
struct authorize {
  std::vector<authorization> wanted;
};
/// Rules of the old syntax in the current one.
struct translate {
  std::string rules;
};
/// All that the token allows in that datacenter, for agents without a state.
struct own_rules {
  std::string datacenter;
};

/// An answer for those alone who may read access control.
struct told {
  rendered_ptr answer;
};

/// How far this datacenter has copied access control from the primary.
struct replication {};

using request =
    std::variant<login, authorize, translate, own_rules, told, replication>;

} // namespace acl

struct acl_action {
  acl::request request;
  read_options options = {};
  bool pretty = false;
  std::shared_ptr<const http::request> origin = {}; // as in `write_action`
};

using any_action =
    std::variant<reply_action, read_action, transaction_read, write_action,
                 agent_action, monitor_action, query_action, snapshot_action,
                 forward_action, acl_action, key_restore_action, peering_action,
                 migration_action>;
struct action : any_action {
  using any_action::any_action;
  PRAETOR_OUTLINED_COPIES(action);
};

} // namespace praetor::http
