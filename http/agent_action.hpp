#pragma once

#include "http/rendered.hpp"
#include "protocol/base/outlined_variant.hpp"
#include "protocol/model/acl/authorizer.hpp"
#include "protocol/model/definition.hpp"
#include "protocol/model/stamp.hpp"
#include "protocol/model/user_event.hpp"

#include <variant>

namespace praetor::http {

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
  bool as_targets = false; // for the HTTP service discovery of Prometheus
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
struct problems {
  bool of_all = false; // of all agents, as they have reported to this server
};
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
/// A leaf certificate for the key of a signing request.
struct sign_csr {
  std::string request; // PEM
  std::string uri;     // its SPIFFE ID
  std::string service; // in that ID, or `mesh_gateway_leaf`
};
/// A read of the public gRPC services.
struct grpc_read {
  enum class kind : std::uint8_t {
    any_token,     // succeeds if the token exists
    authenticated, // the same, except for the anonymous token
    bootstrap_params,
  };
  kind what{};
  std::string node = {};
  std::string node_id = {};
  std::string proxy_id = {};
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
/// An agent reports the results of external checks, and gets its assignment.
struct sync_external {
  std::string node;
  std::string body;
};
struct list_external {
  std::string node; // empty: the checks that have a problem
};

using any_request = std::variant<
    register_service, deregister_service, register_check, deregister_check,
    update_check, service_maintenance, node_maintenance, list_services,
    list_checks, get_service, health_by_id, health_by_name, self, members,
    metrics, profile, host, doctor, problems, explain_dns, reload, leave,
    force_leave, join, keyring, renew_session, status, raft_configuration,
    remove_peer, transfer_leadership, server_health, fire_event, list_events,
    update_coordinate, datacenter_coordinates, set_token, told,
    leaf_certificate, authorize, set_authority, sign_intermediate, set_weights,
    order, order_step, list_watchers, list_proxies, sign_csr, grpc_read,
    sync_external, list_external>;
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
  bool has_default_token = false; // the request had no token of its own
};

} // namespace praetor::http
