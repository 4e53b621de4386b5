#pragma once

#include "actors/base/clock.hpp"
#include "actors/messages/remote_interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/carrier.hpp"

#include <deque>

namespace praetor::actors {

/// Name under which carriers reach a server's session expirer.
inline constexpr auto sessions_name = caf::atom("sessions");

/// Requests wait at most this long for a leader (Consul's default) and then
/// fail with "No cluster leader".
inline constexpr span leader_wait_default = std::chrono::seconds(7);

/// The same on a server that leaves the cluster: enough to make another lead.
inline constexpr span leaving_wait = std::chrono::milliseconds(500);

/// A read waits this much longer while this server applies a backlog. Together
/// with the wait for a leader, that is less than an agent's RPC timeout.
inline constexpr span backlog_wait = std::chrono::seconds(45);

/// How long an accepted renewal waits for this server's state. Its client sends
/// the next one only after the response.
inline constexpr span renewal_state_wait = std::chrono::milliseconds(250);

/// How often waiting requests look for a leader if no election is reported.
inline constexpr span leader_retry = std::chrono::milliseconds(25);

/// A write whose server is presumed lost fails with an unknown outcome once it
/// is this old. A server that was only slow has until then to respond, and the
/// caller has time to repeat the write within a second.
inline constexpr span lost_write_wait = std::chrono::milliseconds(600);
/// The same at a leader that has handed over, counted while this server is
/// current.
inline constexpr span transferred_write_wait = std::chrono::seconds(2);

/// A question whose server was lost while it had it, perhaps for as long as a
/// blocking query waits, is asked anew so often. Each CA rotation counts too.
inline constexpr int lost_questions_max = 8;
/// Requests that may wait for a leader at once: as many as a node has clients
/// at most. Further ones are refused immediately.
inline constexpr std::size_t leader_waiters_max = 65'536;

struct leader_client_parts {
  leader_client_parts() = default;
  node_id self;
  raft_peer_actor raft;
  session_expirer_actor sessions;
  std::shared_ptr<shared_state> readers;
  clock* time = nullptr;
  io::carrier* carrier = nullptr; // none: no other servers
  span leader_wait = leader_wait_default;
};

/// Forwards writes to the Raft leader. For a read it asks the leader only for
/// the read index (Raft thesis, section 6.4); the response is made here, from
/// our own state, once that has reached the index. Concurrent reads share one
/// question. A server that falls behind has the leader execute whole
/// requests.
struct leader_client_state : leader_client_parts {
  leader_client_state() = default;
  static inline const char* name = "gateway";

  struct neighbour {
    std::string address;
    raft_peer_actor raft;
    session_expirer_actor sessions;
    rpc_server_actor rpc_server;
    /// On the control lane, where no forwarded writes queue up.
    raft_peer_actor read_indexes;
    session_expirer_actor renewals;
  };
  struct waiting {
    instant until;
    std::function<void()> again;
    std::function<void(error)> give_up;
  };
  struct reader {
    instant until;
    caf::typed_response_promise<read_index_reply> promise;
    bool is_probe = false;   // needs a leader, but no state
    bool is_renewal = false; // succeeds at `until` even if the state is behind
    /// False if the index is only the one that the leader has applied.
    bool has_read_index = true;
    bool ends_in_outage = false; // see `lease_unless_outage`
    bool ends_in_lag = false;    // see `unless_lagging`
    bool ends_in_delay = false;  // see `lease_unless_delayed`
  };
  struct read_queue {
    std::vector<reader> next; // sent with the next question
    /// Those of the question under way, if there is one, and whom it asks.
    std::shared_ptr<std::vector<reader>> asked;
    node_id leader;
  };

  /// A request that another server has received as the leader.
  struct sent_request {
    node_id leader;
    std::uint64_t in_term = 0;
    instant sent_at;
    std::function<void()> abandon;
  };

  std::map<node_id, neighbour> neighbours;
  std::map<std::uint64_t, sent_request> unanswered; // by a serial number
  std::uint64_t requests_sent = 0;
  instant behind_at{}; // when this server was last found not to be current
  std::vector<leadership_listener_actor> listeners;
  bool leader_is_known = false;
  std::deque<waiting> held;
  instant started_at{};
  bool awaits_outage = false; // a reader with `ends_in_outage` may be waiting
  bool tick_is_due = false;
  read_queue queues[2]; // by read_mode
  /// Reads whose index is known, but not reached by our state yet.
  std::multimap<modify_index, reader> behind;
  /// Whole requests that the leader has, by ticket.
  /// Each has its receiver, and its ticket there.
  std::map<std::uint64_t, std::pair<rpc_server_actor, std::uint64_t>> forwarded;
};

using leader_client_ptr =
    io::pinned_ptr<cluster_client_actor, leader_client_state>;

cluster_client_actor::behavior_type
leader_client(leader_client_ptr self,
              std::shared_ptr<leader_client_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::leader_client_parts>)
