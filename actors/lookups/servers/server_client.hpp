#pragma once

#include "actors/lookups/servers/read_batch.hpp"
#include "actors/lookups/servers/rpc_rate.hpp"
#include "actors/lookups/store/answer_file.hpp"
#include "actors/messages/remote_interfaces.hpp"
#include "actors/raft/leader_client.hpp"
#include "actors/serving/rpc/status_probe.hpp"
#include "actors/transport/envelope_codec.hpp"
#include "protocol/agent/write_budget.hpp"
#include "protocol/lookups/server_selector.hpp"

#include <atomic>

namespace praetor::actors {

/// The name under which carriers know a server's gateway.
inline constexpr auto cluster_client_name = caf::atom("gateway");

/// On a slow network, a write is not presumed lost before this many usual
/// response times have passed, because retransmissions take several.
inline constexpr int lost_write_round_trips = 16;

/// The pause between further attempts of a read that all servers have refused.
inline constexpr span refused_read_pause = std::chrono::milliseconds(250);

/// A request that has a saved answer makes the agent check its servers after
/// this time, and gets that answer unless one of them has a leader.
inline constexpr span slow_request_time = std::chrono::milliseconds(300);
/// An outdated copy answers only once an outage has lasted this long. Resolvers
/// give up after 5 s. A parked blocking query waits for its own end instead.
inline constexpr span outdated_copy_wait = std::chrono::milliseconds(3500);

/// An agent that starts has this long to find a server, before it assumes an
/// outage and serves answers that may be days old.
inline constexpr span first_join_wait = std::chrono::seconds(1);
/// With `outage.reject_other_cluster`, a server must name its cluster again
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
  std::shared_ptr<const request_limit> limit; // none: no limit
  bool has_acls = false;
  /// The ACL token with which anti-entropy reads the catalog.
  std::function<std::string()> agent_token = [] { return std::string(); };
  /// Null between datacenters. Servers are not probed there, because ordinary
  /// delays are as long as the limits for that.
  std::shared_ptr<answer_store> store;
  answer_writer_actor writer; // null without a data directory
};

/// The gateway of an agent without a state: has a server do everything, and
/// another one when that cannot be reached or has no leader.
struct server_client_state : server_client_parts {
  server_client_state() = default;
  static inline const char* name = "server_client";

  struct server {
    std::string address;
    server_tag tag{};
    server_tag datacenter{};
    bool is_member = false; // of the gossip pool
    bool is_listed = false; // for the selector; or it only has requests left
    /// See `server_record::generation_key`. A response overrides the tag.
    std::uint64_t tagged_key = 0;
    std::optional<std::uint64_t> shown_key;
    instant tagged_at{};
    cluster_client_actor cluster;
    rpc_server_actor rpc_server;
    instant proven_until{}; // see `proof_lifetime`
    std::size_t watch_count = 0;
    instant current_at{};       // its watches have missed no earlier change
    std::size_t body_bytes = 0; // of its attempts

    std::uint64_t key() const { return shown_key.value_or(tagged_key); }
  };
  /// How soon a response is due.
  enum class pace : std::uint8_t {
    quick,
    watch,    // it waits for a change, and can do so at any server
    transfer, // a large body, or a later step of a snapshot
  };
  /// What was asked, until it is answered.
  struct job {
    instant until;
    bool changes_nothing = false; // may be asked twice
    int losses = 0;               // of servers that had it
    std::size_t refusals = 0;     // by servers that are behind or stopping
    instant retry_at{};
    pace expected = pace::quick;
    std::size_t body_bytes = 0;
    bool is_urgent = false; // it must not queue behind writes
    bool is_sync = false;   // the agent repeats it safely after any failure
    bool is_canceled = false;
    bool requires_current = false; // in its latest attempt
    int stale_refusals = 0;
    int moves = 0;
    bool may_time_out = true; // false for blocking queries and large transfers
    std::uint64_t ticket = 0; // of a forwarded HTTP request
    std::function<void(const std::shared_ptr<job>&)> send;
    std::function<void(error)> give_up;
    request_plan plan;
    instant wait_until{};        // of a blocking query that has a copy
    modify_index min_index = 0;  // of its latest attempt
    bool is_below_floor = false; // there, because all servers were behind
    bool is_stale = false;       // there, because of `plan.may_be_stale`
    bool takes_copy = false;     // set before `give_up`
  };
  using job_ptr = std::shared_ptr<job>;
  /// A request that a server has not responded to yet.
  struct attempt {
    job_ptr request;
    node_id server;
    instant sent_at;
    bool is_withdrawn = false;
  };
  struct outage_state {
    bool is_reported = false;
    bool has_unprobed_servers = false;
    std::optional<instant> leaderless_since;
    bool suspends_syncs = false;
    bool are_servers_behind = false; // all that remain lack the `floor`
    instant join_deadline{};
    instant next_slow_check{};
    /// Blocking queries that wait for the end of the outage, by ticket.
    std::multimap<std::uint64_t, job_ptr> parked;

    agent::cluster_choice cluster;
    bool must_select_servers = false;
    /// Until that is saved, the agent could choose another one after a crash.
    bool has_new_generation = false;
    /// The keys of unconfirmed servers, and since when gossip reports them.
    std::map<std::uint64_t, instant> unconfirmed_keys;
    span cluster_check_interval{};
    std::optional<timer_id> cluster_check_timer;

    agent::write_budget writes;
    instant saved_at{};
    bool is_save_planned = false;
    bool is_saving = false;
  };

  outage_state outage;
  agent::server_selector selector;
  std::optional<timer_id> selector_timer;
  std::map<node_id, server> servers;
  /// By a serial number. Watches are apart, so that no timer looks at them.
  std::map<std::uint64_t, attempt> attempts;
  std::map<std::uint64_t, attempt> watches;
  std::uint64_t attempts_made = 0;
  /// Follows a fast response at once, and slow ones gradually.
  std::optional<span> usual_response_time;
  std::vector<leadership_listener_actor> listeners;
  std::deque<job_ptr> held;
  read_batch unsent_reads;
  /// The highest log index that this node has read or written.
  modify_index floor = 0;
  std::optional<modify_index> ahead; // see `reply_facts`
  std::uint64_t replies = 0;
  std::optional<node_id> polled_server;
  /// Who has the request of that ticket.
  std::map<std::uint64_t, std::pair<rpc_server_actor, job_ptr>> asked;
  rpc_rate rate;
  bool tick_is_due = false;
  prng chance{1};

  server& chosen() { return servers.at(selector.chosen()); }
};

/// It sends itself `at::flush` to send the `unsent_reads`. Its timers send
/// `at::expire` for the selector, `at::renew` for the cluster, and `at::save`.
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
/// in this datacenter, it becomes the chosen one.
bool select_transfer_server(server_client_state& state,
                            const remote_request& request);

// -- server_failover.cpp

/// Sends the request again a little later, to the server that is chosen then.
/// Fails it with `why` if its time is over.
void hold(server_client_ptr self, const server_client_state::job_ptr& one,
          error why);
/// Holds a request that its server has declined to execute.
void hold_refused(server_client_ptr self,
                  const server_client_state::job_ptr& refused, error why);
/// The terms of the next attempt, at the chosen server.
request_terms terms_for(server_client_state& state,
                        server_client_state::job& job);
/// A server has no leader, or has declined to execute the request.
void on_refusal(server_client_ptr self, const node_id& id, bool is_stale);
void on_lost_reply(server_client_ptr self,
                   const server_client_state::job_ptr& one, const node_id& id,
                   const caf::error& why);
/// Notes a request that is being sent to the chosen server.
std::uint64_t track_attempt(server_client_ptr self,
                            const server_client_state::job_ptr& request);
/// Returns false if the attempt was abandoned, so its response must be ignored.
bool settle_attempt(server_client_state& state, std::uint64_t serial);
/// Asks the server to end the request with this ticket.
void withdraw(server_client_ptr self, std::uint64_t ticket);
void drop_attempt(server_client_state& state, std::uint64_t serial);
std::map<node_id, agent::server_load> server_loads(server_client_state& state);
/// Carries out the selector's verdicts.
void leave_servers(server_client_ptr self,
                   const agent::selector_output& output);
void expire_attempts(server_client_ptr self);
error unreachable_servers(const server_client_state& state);

// -- server_cluster.cpp

void on_server_list(server_client_ptr self, const server_list& known);
/// Gives the selector the servers of the agent's generation, and the others
/// too while that has no leader. Returns whether it has got a new one.
bool select_servers(server_client_ptr self);
/// Whether the chosen server must name its cluster before it gets requests.
bool is_unproven(server_client_state& state);
/// The term by which a server refuses a request for another generation.
std::optional<expected_generation>
expected_at(const server_client_state& state,
            const server_client_state::server& server);
/// Judges the response to a probe that was sent at this time. A server of
/// another cluster offers nothing.
void verify_cluster(server_client_ptr self, const node_id& id, instant sent_at,
                    server_status& status);
void on_cluster_check_due(server_client_ptr self);

// -- server_outage.cpp

/// Sends a status probe, or else a ping.
void probe_status(server_client_ptr self, const node_id& id, bool is_ping,
                  const std::function<void(server_status)>& done);
void start_outage_checks(server_client_ptr self);
/// Sends the selector's probes, and acts on its decisions.
void run_selector(server_client_ptr self);
/// See `server_selector::suspect_outage`.
void check_servers(server_client_ptr self, bool is_news = false);
void check_new_servers(server_client_ptr self);
/// Returns true if the request must not be sent now. It has then been answered,
/// failed or held.
bool divert(server_client_ptr self, const server_client_state::job_ptr& job);
void rescue_slow_requests(server_client_ptr self);
/// Fails the request so that its sender uses the store. Returns false if it has
/// no copy that may answer.
bool fail_for_copy(server_client_state& state, server_client_state::job& job);

// -- server_answers.cpp

/// Completes the facts of a response, and passes them on to the store. Returns
/// false if its client must not get it.
bool accept_facts(server_client_ptr self, const server_client_state::job& job,
                  const std::string& token, reply_facts& facts);
/// After `accept_facts`, for a write that has succeeded.
void accept_write(server_client_state& state,
                  const server_client_state::job& job, const std::string& token,
                  const reply_facts& facts);
/// Later reads must reflect the log up to this index.
void raise_floor(server_client_state& state, modify_index index);
/// For the agent's own requests with a `copy_use`.
void call_through_store(server_client_ptr self, remote_request request,
                        const caf::response_promise& client);
void save_soon(server_client_ptr self);
void on_save_due(server_client_ptr self);
void save_answers(server_client_ptr self);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::server_client_parts>)
