#pragma once

#include "actors/messages/remote_interfaces.hpp"
#include "actors/raft/leader_client.hpp"
#include "actors/serving/outage/answer_file.hpp"
#include "actors/serving/rpc/read_batch.hpp"
#include "actors/serving/rpc/rpc_rate.hpp"
#include "actors/transport/state_index.hpp"
#include "protocol/agent/outage_detector.hpp"
#include "protocol/agent/write_budget.hpp"

#include <atomic>

namespace praetor::actors {

/// The name under which carriers know a server's gateway.
inline constexpr auto cluster_client_name = caf::atom("gateway");

/// An agent goes over to another server about so often, that their loads
/// even out; up to half as long again, drawn by chance (as Consul does).
inline constexpr span rebalance_interval = std::chrono::minutes(2);

/// A question whose server was lost while it had it, perhaps for as long as a
/// blocking query waits, is asked anew so often. Each CA rotation counts too.
inline constexpr int lost_questions_max = 8;

/// A server is probed when it has not responded to a request for this long.
inline constexpr span probe_after = std::chrono::milliseconds(150);
/// If it leaves the probe unanswered for as long, the other servers are probed,
/// one more after each of these intervals.
inline constexpr span probe_next_after = std::chrono::milliseconds(100);
/// The probes start over after this time.
inline constexpr span probe_round_max = std::chrono::seconds(1);
/// After an election all servers respond at about the same time. A server that
/// is this much later than another one is presumed lost.
inline constexpr span probe_skew_max = std::chrono::milliseconds(50);
/// On a slow network, a write is not presumed lost before this many usual
/// response times have passed, because retransmissions take several.
inline constexpr int lost_write_round_trips = 16;

/// The pause between further attempts of a read that all servers have refused.
inline constexpr span refused_read_pause = std::chrono::milliseconds(250);
/// A refused DNS query fails after this time, before its resolver gives up.
inline constexpr span refused_dns_wait = std::chrono::seconds(2);

/// A request that has a saved answer makes the agent check its servers after
/// this time, and gets that answer unless one of them has a leader.
inline constexpr span slow_request_time = std::chrono::milliseconds(300);
/// An agent that starts has this long to find a server, before it assumes an
/// outage and serves answers that may be days old.
inline constexpr span first_join_wait = std::chrono::seconds(1);
/// With `outage.reject_other_cluster`, a server must show its history again
/// after this time, because it may have restarted with an empty disk.
inline constexpr span proof_lifetime = std::chrono::seconds(1);

/// How often an agent may ask servers: `limits.rpc_rate` and `rpc_max_burst`.
/// Any thread; a reload changes it.
struct request_limit {
  std::atomic<double> rate{-1}; // a second; negative: no limit
  std::atomic<int> burst{0};
  std::atomic<span> timeout{span{}}; // limits.rpc_client_timeout; 0: none
};

struct server_client_parts {
  server_client_parts() = default;
  std::shared_ptr<shared_state> readers; // the catalogue of this node alone
  clock* time = nullptr;
  io::carrier* carrier = nullptr;
  span leader_wait = leader_wait_default;
  std::uint64_t seed = 1;
  /// Whether a server that is slow to respond is probed. Between datacenters,
  /// ordinary delays are as long as the limits for that.
  bool probes_servers = true;
  std::shared_ptr<const request_limit> limit; // none: no limit
  bool has_acls = false;
  /// The ACL token with which anti-entropy reads the catalog.
  std::function<std::string()> agent_token = [] { return std::string(); };
  /// Null between datacenters, where outages are not detected.
  std::shared_ptr<saved_answers> saved;
  answer_writer_actor writer; // null without a data directory
};

/// The gateway of an agent without a state: has a server do everything, and
/// another one when that cannot be reached or has no leader.
struct server_client_state : server_client_parts {
  server_client_state() = default;
  static inline const char* name = "server_client";

  struct server {
    node_id id;
    std::string address;
    cluster_client_actor cluster;
    rpc_server_actor rpc_server;
    bool takes_agent_tokens = false;
    instant proven_until{}; // see `proof_lifetime`
  };
  /// What was asked, until it is answered.
  struct job {
    instant until;
    bool changes_nothing = false; // may be asked twice
    int losses = 0;               // of servers that had it
    std::size_t refusals = 0;     // by servers that are behind or stopping
    instant retry_at{};
    /// False for requests that may rightly take long, such as blocking queries.
    bool is_watched = true;
    bool may_time_out = true; // false for blocking queries and large transfers
    std::uint64_t ticket = 0; // of a forwarded HTTP request
    std::function<void(const std::shared_ptr<job>&)> send;
    std::function<void(error)> give_up;
    const saved_request* saved = nullptr; // owned by `send`
    /// Set if the request accepts a saved answer. Returns false without one.
    std::function<bool()> replay;
    instant wait_until{}; // of a blocking query that accepts one
    /// In a long outage it fails, instead of waiting for a server.
    bool fails_early = false;
  };
  using job_ptr = std::shared_ptr<job>;
  /// A request that a server has not responded to yet.
  struct attempt {
    job_ptr request;
    node_id server;
    instant sent_at;
  };
  /// A server that has not responded in time, while it is being probed.
  struct suspicion {
    node_id server;
    instant probed_at;
    std::deque<node_id> unprobed; // the alternatives
    instant next_probe_at;
    /// When another server turned out to have a leader.
    std::optional<instant> replaced_at;
  };

  struct outage_state {
    agent::outage_detector detector;
    bool is_ticking = false;
    bool is_reported = false;
    std::optional<instant> leaderless_since;
    bool suspends_syncs = false;
    instant join_deadline{};
    instant next_slow_check{};
    /// Blocking queries that wait for the end of the outage, by ticket.
    std::multimap<std::uint64_t, job_ptr> parked;

    agent::cluster_memory cluster;
    span history_interval{};
    std::optional<timer_id> history_timer;

    agent::write_budget writes;
    instant saved_at{};
    bool is_save_planned = false;
    bool is_saving = false;
  };

  outage_state outage;
  std::deque<server> servers;                // the first one is asked
  std::map<std::uint64_t, attempt> attempts; // by a serial number
  std::uint64_t attempts_made = 0;
  std::optional<suspicion> suspect;
  instant next_suspicion_at{};
  /// Follows a fast response at once, and slow ones gradually.
  std::optional<span> usual_response_time;
  std::vector<leadership_listener_actor> listeners;
  std::deque<job_ptr> held;
  read_batch unsent_reads;
  read_floor floor;
  /// Who has the request of that ticket.
  std::map<std::uint64_t, rpc_server_actor> asked;
  rpc_rate rate;
  bool tick_is_due = false;
  instant rebalance_due{};
  prng chance{1};
};

/// It sends itself `at::flush` to send the `unsent_reads`. Its timers send
/// `at::expire` during outages, `at::renew` for the history, and `at::save`.
using server_client_actor = cluster_client_actor::extend<
    caf::reacts_to<at::flush>, caf::reacts_to<at::expire>,
    caf::reacts_to<at::renew>, caf::reacts_to<at::save>>;
using server_client_ptr =
    io::pinned_ptr<server_client_actor, server_client_state>;

server_client_actor::behavior_type
server_client(server_client_ptr self,
              std::shared_ptr<server_client_parts> parts);

// -- server_client.cpp, for server_failover.cpp

void tick_soon(server_client_ptr self);
/// Informs anti-entropy whether its writes can succeed.
void notify_listeners(server_client_ptr self);
void resend_held(server_client_ptr self);
/// Returns true if the request continues a snapshot transfer. If its server is
/// in this datacenter, it becomes the first one.
bool select_transfer_server(server_client_state& state,
                            const remote_request& request);

// -- server_failover.cpp

/// Sends the request again a little later, to the server that is first then.
/// Fails it with `why` if its time is over.
void hold(server_client_ptr self, const server_client_state::job_ptr& one,
          error why);
/// Holds a request that its server has declined to execute.
void hold_refused(server_client_ptr self,
                  const server_client_state::job_ptr& refused, error why);
/// Makes the server the last choice.
void demote(server_client_ptr self, const node_id& id);
void on_lost_reply(server_client_ptr self,
                   const server_client_state::job_ptr& one, const node_id& id,
                   const caf::error& why);
/// Notes a request that is being sent to the first server.
std::uint64_t track_attempt(server_client_ptr self,
                            const server_client_state::job_ptr& request);
/// Returns false if the attempt was abandoned, so its response must be ignored.
bool settle_attempt(server_client_state& state, std::uint64_t serial);
/// Probes a server that does not respond, and moves on to one that does.
void check_attempts(server_client_ptr self);
std::deque<server_client_state::server>::iterator
find_server(server_client_state& state, const node_id& id);
/// What a distant server needs for a response with one retransmission.
span travel_time(server_client_state& state, const node_id& id);
error unreachable_servers(const server_client_state& state);

// -- server_outage.cpp

void start_outage_checks(server_client_ptr self);
/// Starts a round of probes. Only `is_news` shortens the pause between two.
void check_servers(server_client_ptr self, bool is_news = false);
void check_new_servers(server_client_ptr self);
void on_history_due(server_client_ptr self);
void on_outage_tick(server_client_ptr self);
/// Returns true if the request must not be sent now. It has then been answered,
/// failed or held.
bool divert(server_client_ptr self, const server_client_state::job_ptr& job);
void rescue_slow_requests(server_client_ptr self);

// -- server_answers.cpp

/// Returns false if the response may be from a cluster that the agent rejects.
bool accept_state_index(server_client_ptr self, modify_index min_index,
                        std::optional<modify_index> state_index);
void remember_reply(server_client_ptr self, const remote_request& request,
                    const std::optional<saved_request>& saved,
                    remote_reply& reply, modify_index state_index);
void remember_packet(server_client_ptr self, const saved_request& saved,
                     std::string& packet, const answer_origin& origin);
void save_soon(server_client_ptr self);
void on_save_due(server_client_ptr self);
void save_answers(server_client_ptr self);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::server_client_parts>)
