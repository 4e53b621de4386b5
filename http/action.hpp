#pragma once

// What a route asks of the node, as one variant: the route decides, the
// session's actor carries out. A rendered answer is shared by all who asked
// the same, so it is encoded once.

#include "http/agent_action.hpp"
#include "http/clients_action.hpp"
#include "http/cluster_action.hpp"
#include "http/migration_action.hpp"
#include "http/node_context.hpp"
#include "http/peering_action.hpp"
#include "http/read_action.hpp"
#include "http/replies.hpp"
#include "http/transfer_step.hpp"
#include "protocol/base/outlined_variant.hpp"
#include "protocol/model/command.hpp"
#include "protocol/model/key_restore.hpp"

#include <functional>
#include <memory>
#include <variant>

namespace praetor::http {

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
  bool is_from_agent = false; // such as anti-entropy, and not an HTTP client
};

/// Restores earlier versions of keys.
struct key_restore_action {
  model::key_restore_request asked;
  read_options options = {};
  bool pretty = false;
};

enum class snapshot_use : std::uint8_t {
  save,
  save_for_consul, // an archive that Consul restores
  restore,         // from the body
  tell_backups,    // those that the leader makes
  list_backups,
  read_backup,
};

/// The scheduled backups that a request lists or reads.
struct backup_selector {
  bool is_local = false; // only those of the server that has the request
  std::string server;
  std::string name;
  std::uint32_t part = 0;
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
  backup_selector backup = {};

  bool reads_backups() const {
    return use == snapshot_use::list_backups ||
           use == snapshot_use::read_backup;
  }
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

/// One of the two requests of an OIDC login.
struct oidc_step {
  bool is_callback = false;
  std::string client_nonce;
  std::string redirect_uri;
  std::string meta_json;
  std::string state;
  std::string code;
  std::string issuer; // RFC 9207; optional
};
/// The auth methods that the web UI offers for signing in.
struct oidc_methods {};

/// Credentials for a token.
struct login {
  std::string auth_method;
  std::string bearer;
  std::string description;
  std::string accessor; // of the new token
  std::string secret;
  wall_ns now = 0;
  std::shared_ptr<const oidc_step> oidc = {}; // replaces `bearer`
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

/// Lists the policy templates, or reads or previews one.
struct templates {
  std::string name; // empty: all
  std::optional<model::template_variables> preview = {};
};
/// Which rule decides an access of a token.
struct explain {
  std::string accessor; // empty: the token of the request
  authorization question;
};

/// How far this datacenter has copied access control from the primary.
struct replication {};

using request = std::variant<login, oidc_methods, authorize, translate,
                             own_rules, templates, explain, replication>;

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
                 migration_action, cluster_action, clients_action>;
struct action : any_action {
  using any_action::any_action;
  PRAETOR_OUTLINED_COPIES(action);
};

inline action reply(rendered_ptr answer) {
  return reply_action{std::move(answer)};
}
inline action refuse(int status, std::string text) {
  return reply_action{error_reply(status, std::move(text))};
}

} // namespace praetor::http
