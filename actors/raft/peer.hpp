#pragma once

#include "actors/base/clock.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/metrics/traces.hpp"
#include "actors/raft/snapshot_writer.hpp"
#include "actors/raft/telemetry.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/carrier.hpp"
#include "protocol/model/sync_fence.hpp"
#include "protocol/raft/apply_queue.hpp"
#include "protocol/raft/freshness.hpp"
#include "protocol/raft/server_health.hpp"

#include <deque>
#include <set>

namespace praetor::actors {

/// The name under which carriers know a server's Raft peer.
inline constexpr auto raft_name = caf::atom("raft");

/// Reports a server's storage quota to the other servers.
using quota_source_actor =
    caf::typed_actor<caf::replies_to<at::read>::with<std::uint64_t>>;
inline constexpr auto quota_source_name = caf::atom("quota");

/// How often the core is told the time: a fraction of the shortest election. A
/// server whose election is still far waits longer.
inline constexpr span raft_tick = std::chrono::milliseconds(20);
/// A tick that comes this late shows that the machine stood still.
inline constexpr span raft_tick_late = std::chrono::milliseconds(60);
/// Of a leader without followers, who has nobody to keep waiting.
inline constexpr span raft_tick_alone = std::chrono::milliseconds(200);

/// Without snapshots, applied entries are dropped from memory this many at a
/// time, or as soon as they have so many bytes.
inline constexpr std::uint64_t forget_step = 1024;
inline constexpr std::uint64_t forget_bytes = 256 * 1024;

/// How often a leader looks at how its followers are.
inline constexpr span health_interval = std::chrono::seconds(1);

/// A server says that it waits for a majority after this time without a leader,
/// and then this often.
inline constexpr span leaderless_patience = std::chrono::seconds(15);
inline constexpr span leaderless_interval = std::chrono::minutes(1);

/// With so many bytes of committed entries unapplied, a leader rejects writes.
/// A follower stops taking entries at twice as many.
inline constexpr std::size_t apply_backlog_bytes_max = std::size_t{64} << 20;

/// The commit index is written to disk at most this often.
inline constexpr span commit_record_interval = std::chrono::milliseconds(100);

/// A full disk is asked again this often.
inline constexpr span disk_full_retry = std::chrono::seconds(1);
/// How often we look how much room the disk has.
inline constexpr span disk_interval = std::chrono::seconds(5);

/// How long the writes of a former leader wait for the next one to commit or
/// overwrite them.
inline constexpr span undecided_wait = std::chrono::seconds(2);
/// A leader's writes fail with an unknown outcome once it has completed none
/// for this long.
inline constexpr span write_stall_max = std::chrono::seconds(10);
/// Writes that may wait for a transfer of leadership; more are rejected.
inline constexpr std::size_t deferred_proposals_max = 65'536;

/// A restore without a new part for this long has lost the server that sent it.
inline constexpr span restore_stall_max = std::chrono::seconds(30);

using outcome_promise = caf::typed_response_promise<model::outcome>;

/// The sender of a write that is in the log.
struct proposer {
  term in_term;
  outcome_promise promise;
  /// Set for a forwarded write, which the leader times for its sender.
  const char* timer = nullptr;
  instant appended_at{};
};

/// Handles to one of the other servers, one for each lane.
struct raft_neighbour {
  std::string name; // of its node
  std::string address;
  raft_peer_actor control;
  raft_peer_actor bulk;
  quota_source_actor quota_source;
  std::uint64_t quota = 0; // 0: unknown
  instant quota_due{};     // of the next request
};

struct raft_peer_parts {
  raft_peer_parts() = default;
  std::unique_ptr<raft::core> core; // decides
  log_writer_actor writer;          // saves
  state_applier_actor keeper;       // applies
  snapshot_writer_actor snapshots;  // none: there are no snapshots
  snapshot_rules rules;
  std::shared_ptr<shared_state> readers;
  clock* time = nullptr;
  io::carrier* carrier = nullptr; // none: alone for ever
  std::string own_address;        // what we publish when we lead
  std::string own_name;
  /// Tells when entries are proposed, for the journal; none: there is no
  /// journal.
  std::function<wall_ns()> wall;
  /// None: the log stays generation zero, and gets no cluster ID.
  std::function<wall_ns()> time_of_day;
  prng chance{1};
  std::shared_ptr<metrics_registry> measured =
      std::make_shared<metrics_registry>();
  std::unique_ptr<raft_telemetry> telemetry; // may be null
  std::shared_ptr<trace_log> traces;         // null: none are made
};

/// A change of the members that is in the log, and who waits for its commit.
struct pending_change {
  log_index index;
  term in_term;
  caf::typed_response_promise<error> whom;
};

/// A request to transfer leadership, which succeeds when a later term begins.
struct pending_handover {
  caf::typed_response_promise<error> promise;
  term in_term;
  instant deadline;
};

/// Entries up to this one were proposed since.
struct proposed_entries {
  log_index upto;
  instant since{};
};

/// The restore that is passing through the log.
struct restore_progress {
  std::string id;
  std::uint64_t part_count = 0;
  instant stalled_at{}; // unless another part is applied
  std::uint64_t bytes = 0;
  modify_index previous_restore = 0; // changes if this one completes
  term aborted_in{};
};

/// What one Raft peer holds between two messages.
struct raft_peer_state : raft_peer_parts {
  raft_peer_state() = default;
  static inline const char* name = "raft_peer";

  std::map<node_id, raft_neighbour> neighbours;
  std::vector<node_id> unsupported_servers;         // see `server_list`
  std::vector<leadership_listener_actor> listeners; // hear (lead, bool)
  bool flush_is_due = false;
  instant tick_due{};
  bool tick_was_put_off = false; // the next one is not
  timer_id tick_timer;

  model::fence_table fences;

  // -- who waits
  std::map<log_index, proposer> proposers;
  /// Set while `proposers` may hold writes of an earlier term.
  std::optional<instant> undecided_until;
  /// When writes last made progress or none waited, and the index then.
  instant writes_moved_at{};
  log_index writes_moved_to;
  /// Writes that have arrived during a transfer of leadership.
  std::vector<std::pair<proposal, outcome_promise>> deferred;
  std::map<std::uint64_t, caf::typed_response_promise<read_index_reply>>
      readers_by;
  std::uint64_t next_ticket = 1;
  std::vector<pending_change> changes;
  std::vector<pending_handover> transfers;

  // -- what is on its way to the disk: one request at a time, and meanwhile
  // the next one gathers
  bool saving = false;
  bool saving_anew = false;
  std::deque<save_request> to_save;
  /// How many changes of term or vote were put out, and how many of them are
  /// durable: messages wait for those before them, and for no entries.
  std::uint64_t states_out = 0;
  std::uint64_t states_durable = 0;
  std::uint64_t states_saving = 0; // durable when the request comes back
  std::deque<std::pair<std::uint64_t, std::vector<raft::message>>> held;
  /// The disk is full: this request is made again, and nothing new is taken.
  std::optional<caf::message> refused_save;
  instant refused_due{};
  /// The follower and the offset of each part of a snapshot that is being read.
  std::set<std::pair<node_id, std::uint64_t>> snapshot_reads;
  /// The current save has taken longer than `raft::disk_stall_max`.
  bool is_disk_stalled = false;
  instant disk_due{}; // when to look for its room again

  raft::apply_queue to_apply;
  log_index recorded_commit; // as last sent to the log writer
  instant commit_record_due{};
  raft::freshness recency;
  instant lag_notice_due{};

  // -- who leads
  /// The term that was won while the state still lacks an entry of it; until
  /// then nobody is told (Raft paper, section 8).
  std::optional<term> won;
  node_id leader_said; // whom the log names last
  bool leads = false;  // as listeners know it
  term transfer_term;  // see `leadership`
  std::optional<instant> leaderless_since;
  instant leaderless_due{}; // the next word about it

  // -- how the others are
  raft::server_health health;
  instant health_due{};
  log_index roster_noted; // the newest entry by which we told the journal
  /// The journal's roster, if it was found to be the present one.
  std::shared_ptr<const model::roster> roster_seen;
  term journal_ended;    // the term in which we did that last
  term generation_noted; // the same for `note_generation`

  // -- the storage quota
  storage::quota_ledger ledger;
  std::string quota_server; // the name of the one with the lowest quota
  instant quota_due{};
  instant owner_search_due{};
  modify_index reapable = 0;    // the newest index at the previous poll
  modify_index mesh_reaped = 0; // the services' index at `reap_mesh_indexes`
  bool is_measuring = false;    // a worker has the first deferred write
  std::uint64_t rejected_bytes = 0; // of the last write, until there is space

  // -- what is measured
  std::deque<proposed_entries> proposed; // and not committed yet; leader only
  raft::role role = raft::role::follower;
  instant save_began{};
  /// Writes whose requests may become traces, by their entries.
  std::map<log_index, tracing::followed_write_ptr> followed;
  tracing::write_journal journal;

  // -- snapshots
  log_index forgotten;              // entries up to here are out of memory
  log_index snapshot_index;         // of the newest one
  std::uint64_t snapshot_bytes = 0; // the size of it
  std::uint64_t bytes_since = 0;    // applied since it was begun
  instant snapshot_due{};           // not before, unless there is too much
  bool snapshot_under_way = false;
  bool snapshot_unreadable = false; // the newest one: another is due at once
  bool is_storing_history = false;
  std::uint64_t history_batch = 0; // the number of the one stored last
  log_index drop_upto; // what the writer is to be told with the next save
  restore_progress restore;
  int snapshots_owed = 0; // to get the parts of a restore out of the log
};

using raft_peer_ptr = io::pinned_ptr<raft_peer_actor, raft_peer_state>;

raft_peer_actor::behavior_type
raft_peer(raft_peer_ptr self, std::shared_ptr<raft_peer_parts> parts);

// -- peer.cpp, for the files below

/// Carries out what the core wants by now.
void perform(raft_peer_ptr self);
/// Calls `perform` after the messages that are in the mailbox.
void flush_soon(raft_peer_ptr self);
/// Something that this server cannot go on without has failed.
void stop_on(raft_peer_ptr self, const char* who, const caf::error& why);
/// Puts a request behind those that wait for the disk.
void save_soon(raft_peer_ptr self, save_request what);
/// Repeats the request that a full disk has refused, if it is time.
void save_again(raft_peer_ptr self);
/// Hands a message to whom it is for, if we know where that is.
void deliver(raft_peer_ptr self, raft::message&& message);
/// Entries up to this term are applied.
void on_applied(raft_peer_ptr self, const applied& done, term reached,
                bool changed_members);

// -- peer_proposals.cpp

outcome_promise propose(raft_peer_ptr self, const proposal& given);
/// Appends a command of the peer itself, with a stamp if `time` is set.
result<log_index> append_own(raft_peer_state& state, model::command command,
                             wall_ns time = 0);
/// Proposes the deferred writes once a transfer or a measurement is over.
void resume_proposals(raft_peer_ptr self);
void answer_proposers(raft_peer_ptr self, const applied& done);
/// Rejects the writes that these entries, about to be applied, rule out.
void reject_overwritten(raft_peer_ptr self,
                        const std::vector<raft::entry>& committed);
/// This server has stopped leading, perhaps with writes in its log.
void await_next_leader(raft_peer_ptr self);
void expire_undecided(raft_peer_ptr self);
void expire_stuck_writes(raft_peer_ptr self);
/// Fails all writes, as this server cannot learn their outcome.
void fail_proposers(raft_peer_ptr self, const char* why);

// -- peer_progress.cpp

void note_append(raft_peer_state& state, const raft::append_entries& append,
                 instant now);
/// How old the state may be and still count as current.
span current_lag_max(const raft::core& core);
void publish_freshness(raft_peer_state& state);
void watch_progress(raft_peer_ptr self);
/// Reports a save that hangs, and fails the writes that would wait for it.
void check_disk_stall(raft_peer_ptr self);

// -- peer_quota.cpp

/// Whether `fit_into_quota` would have to decode the write.
bool needs_measuring(const raft_peer_state& state, const proposal& write);
/// Sets the growth of a write. If that is known, it first truncates the outputs
/// of its checks. Runs on any thread.
proposal measure_growth(const shared_state& node, proposal write);
/// Returns the bytes to charge for the write, or rejects it. May truncate the
/// outputs of its checks.
result<std::uint64_t> fit_into_quota(raft_peer_state& state, proposal& write);
/// Updates the ledger from the applied state.
void settle_quota(raft_peer_state& state);
/// Polls the voters' quotas, and reports to `doctor`.
void watch_quota(raft_peer_ptr self);

// -- peer_ticks.cpp

void tick(raft_peer_ptr self);
/// The next tick comes within `raft_tick`.
void tick_soon(raft_peer_ptr self);
/// A tick that is long overdue shows that waiting messages may be as old.
void note_standstill(raft_peer_state& state, instant now);

// -- peer_metrics.cpp

void measure_output(raft_peer_ptr self, const raft::output& out);
void measure_save_begin(raft_peer_ptr self, const save_request& what);
/// What was asked for at `save_began` is durable.
void measure_save(raft_peer_ptr self, const saved& done);
void measure_role(raft_peer_ptr self, raft::role now);
/// A leader tells how the servers are.
void measure_cluster(raft_peer_ptr self);
/// Notes the steps of a write, if whoever proposed it wants to know them.
void follow(raft_peer_ptr self, log_index at, const proposal& given);
/// The same write for another server, which is told nothing: this one makes
/// spans of it.
proposal with_origin(raft_peer_ptr self, proposal given,
                     const tracing::write_origin& from);
/// The entry is applied, and nobody has been told yet.
void measure_applied(raft_peer_ptr self, log_index at);

// -- peer_members.cpp

/// A leader looks at its followers now and then.
void observe_health(raft_peer_ptr self);
/// Looks now and then how much room the disk has, and warns of too little.
void watch_disk(raft_peer_ptr self);
/// Tells the operator what to do when a majority may never come back.
void warn_without_leader(raft_peer_ptr self);
error bootstrap(raft_peer_ptr self, const std::vector<node_id>& voters);
/// Responds when this server has stepped down, or the transfer has timed out.
caf::typed_response_promise<error> transfer(raft_peer_ptr self,
                                            const node_id& to);
void conclude_transfers(raft_peer_state& state);
cluster_view view_members(raft_peer_ptr self, bool stale);
/// Answers when the change is committed.
caf::typed_response_promise<error>
change_members(raft_peer_ptr self, const raft::membership_change& wanted);
/// Answers who waits for changes that are committed, or may never be.
void answer_changers(raft_peer_ptr self);

// -- peer_generation.cpp

/// A leader commits its generation and the cluster's ID, if the state lacks
/// them. Returns whether it has proposed something.
bool note_generation(raft_peer_state& state);
/// The generation with which this server may bootstrap a cluster.
std::uint64_t draw_generation(raft_peer_state& state);
void publish_generation(raft_peer_state& state);

// -- peer_roster.cpp

/// A leader tells the journal who leads and who the servers are, if that is
/// news. Returns whether it has proposed something.
bool note_roster(raft_peer_ptr self);

// -- peer_apply.cpp

void apply(raft_peer_ptr self, std::vector<raft::entry> entries);
/// Has the commit index written to disk, so that a restart without a quorum can
/// replay the log.
void record_commit(raft_peer_ptr self);
/// Publishes the lag of the state applier, and throttles a follower.
void watch_backlog(raft_peer_ptr self);

// -- peer_snapshots.cpp

/// Entries were applied: some may leave memory, a snapshot may be due.
void after_apply(raft_peer_ptr self, const applied& done);
void snapshot_if_due(raft_peer_ptr self);
/// Tracks a restore in progress. The leader aborts one that has stalled.
void watch_restore(raft_peer_ptr self);
/// Reads evicted entries from disk for a follower.
void load_entries(raft_peer_ptr self, const raft::entry_load& load);
/// Fills a piece of a snapshot and sends it.
void send_piece(raft_peer_ptr self, const raft::install_snapshot& message);
/// Takes pieces of another server's snapshot, and it when they are all there.
void take_snapshot(raft_peer_ptr self, raft::output& out);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::shared_ptr<praetor::actors::raft_peer_parts>)
