#pragma once

// The typed handles of the actors, with a comment per message. Messages marked
// "local" carry pointers and never leave the node; all others can be
// serialized, which a round-trip test checks.

#include "actors/messages/archive_interfaces.hpp"
#include "actors/messages/atoms.hpp"
#include "actors/messages/cluster_view.hpp"
#include "actors/messages/news_interfaces.hpp"
#include "actors/messages/proposal.hpp"
#include "actors/messages/read_interfaces.hpp"
#include "actors/messages/remote.hpp"
#include "actors/messages/server_list.hpp"
#include "actors/messages/snapshot_rules.hpp"
#include "actors/messages/state_interfaces.hpp"
#include "actors/messages/watcher_list.hpp"
#include "dns/answer.hpp"
#include "http/rendered.hpp"
#include "protocol/base/fair/client_id.hpp"
#include "protocol/base/ip_address.hpp"
#include "protocol/model/definition.hpp"
#include "protocol/model/inspect.hpp"
#include "protocol/model/local_codec.hpp"
#include "protocol/model/user_event.hpp"
#include "protocol/raft/output.hpp"
#include "storage/disk/disk.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/meta/type_name.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

namespace praetor::actors::io {
class byte_stream;
}

namespace praetor::http {
struct agent_action;
struct read_action;
namespace agent {
struct profile;
}
} // namespace praetor::http

namespace praetor::actors {

// -- raft ---------------------------------------------------------------------

/// Raft data that must be durable before this server may vouch for it. Local.
struct save_request {
  std::optional<raft::hard_state> state;
  std::vector<raft::entry> entries;
  /// Entries up to here may be deleted, because a snapshot covers them.
  log_index drop_upto{};
  /// Set if a snapshot replaces the whole log, which then begins after this.
  std::optional<log_index> begin_after{};
};

/// All entries up to this one are durable.
struct saved {
  log_index upto;
  term in_term;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, saved& x) {
  auto& [upto, in_term] = x;
  return f(upto, in_term);
}

/// Consecutive entries of the log on disk; none if they are unreadable. Local.
struct stored_entries {
  std::vector<raft::entry> entries;
};

using log_writer_actor = caf::typed_actor<
    /// Saves, syncs and answers, in order. After an error the writer is of no
    /// use, unless `is_disk_full` says that the same request may be repeated.
    caf::replies_to<at::save, save_request>::with<saved>,
    /// Records, without a sync, that this entry is committed. Local.
    caf::reacts_to<at::update, log_index, term>,
    /// Reads some entries, beginning at this index. Local.
    caf::replies_to<at::read, log_index>::with<stored_entries>,
    /// How much room its disk has. Local.
    caf::replies_to<at::read>::with<storage::disk_space>>;

/// A published state to be written to disk. Local.
struct snapshot_request {
  state_ptr state;
  term in_term;        // of the last entry applied to it
  std::string servers; // the cluster's members as of then
  /// Contains the change history instead of referring to history files, so that
  /// other servers can read it.
  bool is_self_contained = true;
};

/// A snapshot is durable.
struct snapshot_done {
  log_index index;
  /// Index of the older snapshot that is kept as well; 0: none.
  log_index older;
  std::uint64_t bytes = 0;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, snapshot_done& x) {
  auto& [index, older, bytes] = x;
  return f(index, older, bytes);
}

/// A place in one of our snapshots that a follower is to get. Local.
struct snapshot_place {
  raft::log_place last; // names the snapshot
  std::uint64_t offset = 0;
};

/// The bytes at that place; none if the snapshot is not self-contained.
struct snapshot_piece {
  std::string bytes;
  bool last = false;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, snapshot_piece& x) {
  auto& [bytes, last] = x;
  return f(bytes, last);
}

using snapshot_writer_actor = caf::typed_actor<
    /// Writes a snapshot, chunk by chunk and one at a time. An error leaves
    /// older snapshots as they are.
    caf::replies_to<at::snapshot, snapshot_request>::with<snapshot_done>,
    /// Reads a piece of a snapshot from the disk.
    caf::replies_to<at::read, snapshot_place>::with<snapshot_piece>,
    /// Saves a piece of another server's snapshot. No answer: `install` notices
    /// if one is missing. Local.
    caf::reacts_to<at::save, raft::snapshot_chunk>,
    /// After the last piece: checks the snapshot and makes it ours, durably.
    caf::replies_to<at::install, raft::snapshot_mark>::with<state_ptr>,
    /// Moves some of the state's change history from memory to disk. Responds
    /// whether more is waiting. Local.
    caf::replies_to<at::save, state_ptr>::with<bool>,
    /// To itself: write the next chunk.
    caf::reacts_to<at::flush>>;

using leadership_listener_actor = caf::typed_actor<
    /// Leadership has changed. From a Raft peer: whether this node leads now;
    /// from a `cluster_client`: whether any leader is known.
    caf::reacts_to<at::lead, bool>>;

/// The answer to a read-index question (Raft thesis, section 6.4).
struct read_index_reply {
  /// `errc::no_leader`: this server does not lead, ask the leader.
  error failure{errc::ok, {}};
  /// A state that has applied this index may answer the read.
  log_index index;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, read_index_reply& x) {
  auto& [failure, index] = x;
  return f(failure, index);
}

/// How the leader makes sure that it still leads.
enum class read_mode : std::uint8_t {
  lease,  // a quorum has promised to elect nobody else for a while
  quorum, // a quorum confirms it now
};

using raft_peer_actor = caf::typed_actor<
    /// Appends a command to the log; answers once it is applied here.
    /// `errc::no_leader`: certainly not appended; `errc::in_doubt`: it may
    /// still be committed.
    caf::replies_to<at::propose, proposal>::with<model::outcome>,
    /// The same for another server, whose trace gets spans of it.
    caf::replies_to<at::propose, proposal,
                    tracing::write_origin>::with<model::outcome>,
    /// Asks the leader for the read index.
    caf::replies_to<at::read, read_mode>::with<read_index_reply>,
    /// The periodic timer.
    caf::reacts_to<at::tick>,
    /// To itself: carry out the core's output, after all messages of this turn.
    caf::reacts_to<at::flush>,
    /// Adds a listener for changes of leadership.
    caf::reacts_to<at::subscribe, leadership_listener_actor>,
    /// The servers and their addresses.
    caf::reacts_to<at::update, server_list>,
    /// Bootstraps a cluster with these voters, this server included.
    caf::replies_to<at::bootstrap, std::vector<node_id>>::with<error>,
    /// Hands leadership to that server or, if the id is empty, to the voter
    /// whose log is the most complete.
    caf::replies_to<at::transfer, node_id>::with<error>,
    /// Lists the servers. `errc::no_leader` if this server does not lead,
    /// unless its own knowledge is enough (true).
    caf::replies_to<at::members, bool>::with<cluster_view>,
    /// Removes that server from the cluster.
    caf::replies_to<at::remove, node_id>::with<error>,
    /// Adds that server as a non-voter, or makes a non-voter a voter (true).
    caf::replies_to<at::add, node_id, bool>::with<error>,
    /// The reloaded snapshot settings. Local.
    caf::reacts_to<at::reload, snapshot_rules>,
    // Raft's messages between servers.
    caf::reacts_to<raft::request_vote>,
    caf::reacts_to<raft::request_vote_reply>,
    caf::reacts_to<raft::append_entries>,
    caf::reacts_to<raft::append_entries_reply>,
    caf::reacts_to<raft::install_snapshot>,
    caf::reacts_to<raft::install_snapshot_reply>,
    caf::reacts_to<raft::timeout_now>>;

/// Finds the other servers and bootstraps the cluster with them.
using bootstrapper_actor = caf::typed_actor<
    /// Another server's list; answers ours.
    caf::replies_to<at::join, server_list>::with<server_list>,
    /// The server with the lowest id asks for the promise to bootstrap with
    /// exactly these servers.
    caf::replies_to<at::bootstrap, std::vector<node_id>>::with<bool>,
    /// A leader is known, so there is a cluster that includes this server.
    caf::reacts_to<at::lead, bool>,
    /// The complete list of servers that gossip sees. Whether they belong to a
    /// cluster they say themselves.
    caf::reacts_to<at::update, server_list>,
    /// The periodic timer.
    caf::reacts_to<at::tick>>;

// -- the cluster --------------------------------------------------------------

/// The answer to a blocking query. Local.
struct watch_answer {
  std::uint64_t number = 0;
  http::rendered_ptr answer;
};

/// Waits for answers to blocking queries.
using watcher_actor = caf::typed_actor<caf::reacts_to<at::watch, watch_answer>>;

/// Forwards writes and reads to the Raft leader: `leader_client` on a server,
/// `server_client` on a client agent.
using cluster_client_actor = caf::typed_actor<
    /// Appends a command to the leader's log; answers its outcome.
    caf::replies_to<at::propose, proposal>::with<model::outcome>,
    /// The same for a command that may take locks. It is refused during a lock
    /// delay.
    caf::replies_to<at::lock, proposal>::with<model::outcome>,
    /// Renews a session. `errc::not_found`: it does not exist.
    caf::replies_to<at::renew, session_id>::with<read_index_reply>,
    /// Lists the servers, as the leader sees them or (true) our own Raft peer.
    caf::replies_to<at::members, bool>::with<cluster_view>,
    /// Asks the leader to remove that server from the cluster.
    caf::replies_to<at::remove, node_id>::with<error>,
    /// Asks the leader to hand over to that server, or to the best one if the
    /// id is empty.
    caf::replies_to<at::transfer, node_id>::with<error>,
    /// Answers once the state published here is fresh enough for the read.
    caf::replies_to<at::read, read_mode>::with<read_index_reply>,
    /// Succeeds once a quorum has confirmed this server's leader, unless this
    /// server's disk hangs. Unlike a read, it does not wait for the state.
    caf::replies_to<at::probe>::with<read_index_reply>,
    /// Has another node execute a client's request.
    caf::replies_to<at::call, remote_request>::with<remote_reply>,
    /// The client no longer waits for the request with this ticket.
    caf::reacts_to<at::unwatch, std::uint64_t>,
    caf::replies_to<at::resolve, remote_question>::with<remote_packet>,
    caf::replies_to<at::execute, remote_query>::with<remote_entries>,
    /// Brings the catalogue's records of that node into the state published
    /// here.
    caf::replies_to<at::sync, std::string>::with<error>,
    /// The servers and their addresses.
    caf::reacts_to<at::update, server_list>,
    /// Adds a listener that hears whether a leader is known.
    caf::reacts_to<at::subscribe, leadership_listener_actor>,
    caf::reacts_to<at::lead, bool>, caf::reacts_to<at::publish, state_update>,
    /// The periodic timer.
    caf::reacts_to<at::tick>>;

/// Bytes read from a socket. Local.
struct received_bytes {
  std::shared_ptr<const std::string> bytes;
};

/// The result of one of this agent's checks.
struct check_report {
  std::string id;
  std::string status;
  std::string output;
  std::int64_t probe_ns = 0;   // how long the probe took
  bool is_refused = false;     // nothing listens at the target
  bool is_repeated = false;    // a recheck has changed nothing
  bool is_unconfirmed = false; // only early probes have failed
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, check_report& x) {
  auto& [id, status, output, probe_ns, is_refused, is_repeated,
         is_unconfirmed] = x;
  return f(id, status, output, probe_ns, is_refused, is_repeated,
           is_unconfirmed);
}

/// Services and checks of the configuration files and, at the start, those that
/// the agent has saved. Local.
struct local_definitions {
  std::vector<model::service_definition> services;
  std::vector<model::check_definition> checks;
  std::optional<model::node> node; // this node's own record
  bool discard_check_output = false;
  model::kept_local kept;
};

// -- sessions -----------------------------------------------------------------

using session_expirer_actor = caf::typed_actor<
    /// Proposes a command that may take locks, unless a key is in its lock
    /// delay, or one that begins a time to live; answers like the Raft peer.
    caf::replies_to<at::propose, proposal>::with<model::outcome>,
    caf::replies_to<at::propose, proposal,
                    tracing::write_origin>::with<model::outcome>,
    /// Renews a session. `errc::not_found`: it does not exist;
    /// `errc::no_leader`: ask the leader.
    caf::replies_to<at::renew, session_id>::with<read_index_reply>,
    caf::reacts_to<at::publish, state_update>,
    caf::reacts_to<at::expire, session_id>,
    /// The time of a key or of a session that ends exactly may be over.
    caf::reacts_to<at::expire>, caf::reacts_to<at::tick>,
    /// Whether this node leads now.
    caf::reacts_to<at::lead, bool>>;

// -- the agent's own ----------------------------------------------------------

/// A snapshot of the agent's registrations. Local.
struct local_summary {
  model::node node; // this node's record, as of the last reload
  std::vector<std::string> service_ids; // sorted
  bool has_proxies = false;
  std::size_t checks = 0;
  std::size_t ttl_checks = 0;
  std::size_t passing_checks = 0;
  std::size_t warning_checks = 0;
  std::size_t critical_checks = 0;
  std::size_t acl_blocked_records = 0; // that anti-entropy may not sync
};

using agent_actor = caf::typed_actor<
    /// Executes an action that only this agent can. Local.
    caf::replies_to<at::call, http::agent_action>::with<http::rendered_ptr>,
    /// The result of a check's probe.
    caf::reacts_to<at::report, check_report>,
    /// A service has been critical for too long: deregister it.
    caf::reacts_to<at::retire, std::string>,
    /// The definitions of the reloaded configuration files. Local.
    caf::replies_to<at::reload, local_definitions>::with<bool>,
    caf::reacts_to<at::lead, bool>,
    /// For the agent's components. Local.
    caf::replies_to<at::summary>::with<local_summary>,
    /// Whether the event's filters match this node and its services. Local.
    caf::replies_to<at::is_target, model::user_event>::with<bool>,
    /// Anti-entropy: compare with the catalogue and repair it.
    caf::reacts_to<at::sync>,
    /// The node has left the cluster: answers the clients who asked for that.
    caf::replies_to<at::leave>::with<bool>,
    /// To itself: save the expiry times of TTL checks.
    caf::reacts_to<at::flush>,
    /// Stop all checkers and their probes, then answer.
    caf::replies_to<at::stop>::with<bool>,
    /// Timer: a pause that the agent's core has asked for is over.
    caf::reacts_to<at::expire, std::uint64_t>,
    /// Timer: a blocking query on a local service has timed out.
    caf::reacts_to<at::timeout, std::uint64_t>,
    /// Timer: poll the configuration entries for new proxy defaults.
    caf::reacts_to<at::defaults>>;

/// Saves to disk what was registered over the agent's API. Handles one request
/// after the other and answers once it is durable: with an empty text, or with
/// the error. Local.
using local_store_actor = caf::typed_actor<
    /// A service without its checks, which are saved separately.
    caf::replies_to<at::save, model::service_definition>::with<std::string>,
    caf::replies_to<at::save, model::kept_check>::with<std::string>,
    /// The expiry times of all TTL checks.
    caf::replies_to<at::save, model::kept_expiries>::with<std::string>,
    caf::replies_to<at::save, model::saved_results>::with<std::string>,
    /// Whether the tags of that service are unsynced.
    caf::replies_to<at::sync, std::string, bool>::with<std::string>,
    caf::replies_to<at::remove, at::service, std::string>::with<std::string>,
    caf::replies_to<at::remove, at::check, std::string>::with<std::string>>;

/// Makes one profile, then ends.
using profiler_actor = caf::typed_actor<
    /// Local.
    caf::replies_to<at::call, http::agent::profile>::with<http::rendered_ptr>,
    caf::reacts_to<at::tick>>;

// -- http ---------------------------------------------------------------------

/// The socket of a new session, handed over once. Local.
struct stream_handover {
  std::shared_ptr<std::unique_ptr<io::byte_stream>> stream;
};

using http_session_actor = caf::typed_actor<
    caf::reacts_to<at::adopt, stream_handover>,
    /// A request of `own_api`, to an idle session that has no socket. Local.
    caf::replies_to<at::call, remote_request>::with<remote_reply>,
    /// Bytes from the client.
    caf::reacts_to<at::received, received_bytes>,
    /// Everything written has been sent; more may be written.
    caf::reacts_to<at::written>,
    /// The client has closed the connection.
    caf::reacts_to<at::closed>, caf::reacts_to<at::watch, watch_answer>,
    /// The time for a request to arrive is over.
    caf::reacts_to<at::expire, std::uint64_t>,
    /// A line of the log, for a client that follows it.
    caf::reacts_to<at::report, std::string>, caf::reacts_to<at::stop>>;

/// A blocking query, with the watcher and its own number for it. Local.
struct watch_request {
  watcher_actor who;
  std::uint64_t number = 0;
  std::shared_ptr<const http::read_action> asked;
  waiting_client_ptr client = {};
};

using blocking_queries_actor = caf::typed_actor<
    caf::reacts_to<at::watch, watch_request>,
    /// The watcher no longer waits for the answer with that number.
    caf::reacts_to<at::unwatch, watcher_actor, std::uint64_t>,
    /// It publishes the changes; they are asked for while somebody waits.
    caf::reacts_to<at::subscribe, state_applier_actor>,
    caf::reacts_to<at::publish, state_update>,
    /// The wait of the watcher with this ticket is over.
    caf::reacts_to<at::expire, std::uint64_t>,
    /// Those who wait for that, or did so lately.
    caf::replies_to<at::report, http::agent::list_watchers>::with<watcher_list>,
    /// The next watchers are to be told. From itself.
    caf::reacts_to<at::flush>>;

// -- dns ----------------------------------------------------------------------

/// Sends the response to a DNS question.
class dns_reply_port {
public:
  virtual ~dns_reply_port() = default;
  virtual void send(std::string bytes) = 0;
};

/// One DNS packet from a client. Local.
struct dns_question {
  std::shared_ptr<const std::string> packet;
  dns::transport via = dns::transport::udp;
  std::shared_ptr<dns_reply_port> from;
  /// Settings for the response; null: those of this node.
  std::shared_ptr<const dns::settings> rules;
  /// The ACL token of another node or a gRPC client; others use the agent's.
  std::string token;
  client_id client{};
  std::optional<ip_address> source = {}; // unknown for a forwarded query
};

struct dns_freshness;

using dns_responder_actor = caf::typed_actor<
    caf::reacts_to<at::received, dns_question>,
    /// New settings after a reload: of answers, and of how old the state may be
    /// that they come from. Local.
    caf::reacts_to<at::reload, std::shared_ptr<const dns::settings>>,
    caf::reacts_to<at::reload, std::shared_ptr<const dns_freshness>>>;

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::save_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::stored_entries)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::storage::disk_space)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::snapshot_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::snapshot_place)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::raft::snapshot_chunk)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::http::agent_action)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::http::agent::profile)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::local_definitions)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::snapshot_rules)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::local_summary)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::model::user_event)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::model::service_definition)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::model::kept_check)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::model::kept_expiries)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::model::saved_results)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::received_bytes)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::watch_answer)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::watch_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::dns_question)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::shared_ptr<const praetor::dns::settings>)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<const praetor::actors::dns_freshness>)
