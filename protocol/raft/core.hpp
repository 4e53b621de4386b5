#pragma once

// The Raft core of one server, as a value. Calls tell it what happened, and
// `take_output` returns what to save, send and apply. The core reads no clock,
// disk or network and gets its seed from outside, so a copy of it is a fork of
// history.
//
// "The paper" is Ongaro and Ousterhout, "In Search of an Understandable
// Consensus Algorithm (Extended Version)"; "the thesis" is Ongaro's
// "Consensus: Bridging Theory and Practice", which fills in the rest.

#include "protocol/base/prng.hpp"
#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"
#include "protocol/raft/log.hpp"
#include "protocol/raft/messages.hpp"
#include "protocol/raft/output.hpp"
#include "protocol/raft/patience.hpp"
#include "protocol/raft/progress.hpp"
#include "protocol/raft/quorum.hpp"
#include "protocol/raft/settings.hpp"

#include <array>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace praetor::raft {

/// Whether the recovered state and log fit together: `errc::corrupt`
/// otherwise. The shell calls this before it constructs a core, which asserts
/// it.
status check_recovered(const hard_state& state, const log& entries,
                       log_index applied);

class core {
public:
  /// All of `recovered_log` is durable, and the state machine has applied
  /// everything up to `applied`.
  core(settings chosen, hard_state recovered, log recovered_log,
       log_index applied, prng seed);

  // -- what happens ----------------------------------------------------------

  /// Starts a new cluster by appending its first configuration, in which this
  /// server votes. Exactly one server does this, once; the others learn the
  /// configuration from it. `errc::conflict` when this server has already
  /// belonged to a cluster.
  status bootstrap(const configuration& first, std::uint64_t generation = 0);

  /// Whether a message for `recipient` from a server of that generation may be
  /// passed to `step`. A server with an empty log adopts the generation.
  bool admits(const node_id& recipient,
              std::optional<std::uint64_t> generation);

  /// Must precede the first entry that 0.6.0 cannot read, because that release
  /// would skip it. From then on, generation zero is named like any other, in
  /// messages and on disk, and 0.6.0 accepts neither. Each server that admits
  /// such a message does the same.
  void end_rollback();
  /// What to append to the recipients of this server's messages.
  std::optional<std::uint64_t> named_generation() const;

  /// A halted server neither leads, nor follows, nor votes.
  void set_halted(bool is_halted);

  /// Restores the commit index of an earlier run, so that the entries up to it
  /// are applied without a leader. Does nothing unless the log has that entry.
  void restore_commit(const log_place& committed);

  /// Runs the timers that are due at `now`. An instant before the latest one
  /// is ignored.
  void tick(instant now);

  /// Handles a message from another server. Its fields may hold anything.
  void step(const message& received, instant now);

  /// Appends a command to the leader's log and returns its index. The command
  /// is committed when `output::apply` has an entry with this index and the
  /// current term. If the entry has another term, the command is lost.
  /// `errc::no_leader`, `errc::too_large`, or `errc::unavailable` while too
  /// many bytes are uncommitted.
  result<log_index> propose(std::shared_ptr<const std::string> data);

  /// Appends a configuration that differs by one server (thesis, section
  /// 4.1). `errc::unavailable` while the previous change or this term's first
  /// entry is uncommitted, and while the server to promote lags behind.
  result<log_index> change_membership(const membership_change& change);

  /// Hands leadership to another voter as soon as it has the whole log
  /// (thesis, section 3.10); an empty name picks the voter with the longest
  /// log. Proposals are refused meanwhile, for at most an election timeout.
  status transfer_leadership(const node_id& to);

  /// Starts a linearizable read; `output::reads` answers with the ticket. One
  /// round of heartbeats to a quorum serves all waiting reads.
  status read(std::uint64_t ticket, instant now);

  /// The index that the state machine must have applied before it answers a
  /// linearizable read without a round; nothing unless this server leads and
  /// its lease is valid at `now`. Read the clock after the request came in: an
  /// older instant would use a lease that has expired since.
  std::optional<log_index> lease_read(instant now) const;

  /// When the lease ends unless followers answer again; nothing without a
  /// lease. A reader on another thread may compare it with its own fresh
  /// instant, and then needs a state that has applied `commit_index`.
  std::optional<instant> lease_end() const;

  /// The entries of `output::save` up to this one are durable. A report about
  /// entries that have been replaced since is ignored. Reports, including
  /// `snapshot_installed`, must come in the order of the outputs, and the last
  /// one must not be left out: until it comes, a follower that has to replace
  /// entries waits.
  void saved(log_index upto, term in_term);

  /// The result of an `output::load`; no entries if they are unreadable. The
  /// follower then waits for the next compaction, and gets the snapshot.
  void loaded(const entry_load& request, const std::vector<entry>& entries);

  /// Drops the entries that a durable snapshot at `upto` covers, except for
  /// `settings::trailing_entries` of them with at most `trailing_bytes`. `upto`
  /// must be applied.
  void compact(log_index upto, std::uint64_t trailing_bytes = UINT32_MAX);

  /// The snapshot of `output::install` is durable and loaded.
  void snapshot_installed();
  /// The snapshot of `output::install` cannot be used. The leader sends it
  /// again.
  void snapshot_refused();

  /// The snapshot that `to` was being sent is gone or unreadable. The leader
  /// probes that follower again and falls back on a newer snapshot.
  void snapshot_lost(const node_id& to);

  /// A throttled follower answers its leader but takes no entries, so that a
  /// slow state machine does not fill the memory.
  void set_throttled(bool is_throttled) { is_throttled_ = is_throttled; }

  /// Takes what the shell has to do now, in the order that `output` explains.
  output take_output();

  // -- facts -----------------------------------------------------------------

  role current_role() const { return role_; }
  bool is_leader() const { return role_ == role::leader; }
  term current_term() const { return state_.current; }
  const node_id& voted_for() const { return state_.voted_for; }
  std::uint64_t generation() const { return state_.generation; }
  /// Set if a recovery has made this server a founder of its generation.
  std::optional<std::uint64_t> parent_generation() const {
    return state_.parent;
  }
  /// Empty while no leader of the current term is known.
  const node_id& leader() const { return leader_; }
  log_index commit_index() const { return commit_; }
  log_index last_index() const { return log_.last_index(); }
  /// The last index that `output::save` has contained.
  log_index handed_index() const { return handed_; }
  /// The last index known to be durable here.
  log_index saved_index() const { return saved_; }
  /// The last index that `output::apply` has contained.
  log_index applied_index() const { return applied_; }
  /// The last index that the next output may apply.
  log_index applicable_index() const;
  /// Whether an entry of the current term is committed. Until then a new
  /// leader's commit index may lag behind what its predecessor acknowledged,
  /// so it must not answer reads (paper, section 8).
  bool has_committed_in_term() const;
  std::size_t uncommitted_bytes() const { return uncommitted_bytes_; }
  /// The last entry that may be damaged on disk, or 0.
  log_index unreadable_index() const { return unreadable_; }
  const log& entries() const { return log_; }
  const settings& chosen() const { return settings_; }
  /// Takes effect with the next compaction.
  void set_trailing_entries(std::uint64_t count) {
    settings_.trailing_entries = count;
  }
  /// The newest configuration of the log, committed or not.
  const configuration& members() const;
  /// The newest committed one, which no other leader can replace.
  const configuration& committed_members() const;
  bool is_voter() const;
  /// Whether this server may start an election: it votes, or its removal is
  /// not committed yet.
  bool may_stand() const;
  bool is_transferring() const { return !lead_.successor.empty(); }
  std::size_t reads_waiting() const;
  /// A leader's view of each follower; empty on other servers.
  const std::map<node_id, progress>& followers() const {
    return lead_.followers;
  }
  /// The latest instant at which a quorum still accepted this leader.
  instant quorum_contact() const;
  /// For how long the leader, or all of a leader's followers, may be silent by
  /// now before another server is to lead.
  span silence_max() const;
  /// For how long after `quorum_contact` a leader stays one.
  span lead_without_quorum_max() const { return patience_.most(); }
  /// An instant before which `tick` has nothing to do, whatever happens
  /// meanwhile, unless this server is elected. Nothing if none is known.
  std::optional<instant> idle_until() const;

  /// The position and configuration to store with a snapshot of the state
  /// machine at `at`, which must be applied.
  snapshot_mark mark_at(log_index at) const;
  /// The newest snapshot that `compact` or `snapshot_installed` reported.
  const snapshot_mark& newest_snapshot() const { return snapshot_; }
  /// The oldest snapshot that a follower is being sent, else the newest one.
  /// Older ones may be deleted.
  log_index oldest_snapshot_in_use() const;

  /// Aborts when an invariant does not hold; see `invariants.hpp`.
  void check_invariants() const;

  friend bool operator==(const core&, const core&) = default;

private:
  struct waiting_read {
    std::uint64_t ticket = 0;
    /// The commit index when the round began: the read must see it.
    log_index index;
    friend bool operator==(const waiting_read&, const waiting_read&) = default;
  };

  /// A period in which the followers commit every entry long before this
  /// leader's disk has saved it.
  struct disk_stall {
    log_index saved;
    instant since{};
    /// When the followers overtook the write in progress.
    std::optional<instant> behind_since = {};
    span last_lag{}; // of the previous write
    /// The no-op that measures the followers' disks.
    std::optional<log_index> probe = {};
    instant probed_at{};
    std::optional<instant> probe_committed_at = {};

    friend bool operator==(const disk_stall&, const disk_stall&) = default;
  };

  /// A leader's volatile state (paper, figure 2), new in each term.
  struct leadership {
    std::map<node_id, progress> followers;
    instant since{};
    /// When a quorum was last heard as of the last tick, and how long ago that
    /// was then.
    instant contact{};
    span silence{};
    /// The last tick, and for how long this server has run without a message.
    instant ticked{};
    span unheard{};
    /// Nothing is sent until somebody is heard.
    bool is_quiet = false;
    /// The current round of reads; every append carries its number.
    std::uint64_t round = 0;
    std::vector<waiting_read> reads;
    /// Confirmed by a quorum, waiting for the state machine.
    std::vector<waiting_read> confirmed;
    /// Waiting for the next round: they came after the current one began, or
    /// before this term's no-op is committed.
    std::vector<std::uint64_t> next_reads;
    /// The target of a leadership transfer, when the transfer is given up,
    /// and whether `timeout_now` has been sent.
    node_id successor;
    instant successor_due{};
    bool successor_told = false;
    /// `timeout_now` has been sent in this term. Its receiver may win an
    /// election at any time, so no lease is granted any more.
    bool lease_is_void = false;
    std::optional<disk_stall> stall;
    friend bool operator==(const leadership&, const leadership&) = default;
  };

  /// A snapshot that this follower is receiving.
  struct incoming {
    node_id from;
    term in_term;
    snapshot_mark mark;
    std::uint64_t offset = 0;
    /// The shell is installing it. Until it is done, the log and the state
    /// machine must not change.
    bool installing = false;
    friend bool operator==(const incoming&, const incoming&) = default;
  };

  // core.cpp
  void see(instant now);
  void become(role next, node_id leader);
  void report_change();
  void enter_term(term next, node_id vote);
  void enter_generation(std::uint64_t next);
  /// Compares terms (paper, section 5.1): a later one makes this server a
  /// follower. Returns whether the message is still to be handled.
  bool meet_term(const message& received);
  template <class Message>
  void send(Message&& one) {
    send_.emplace_back(std::forward<Message>(one));
  }
  /// The highest value that a majority of the voters has reached: `own` for
  /// this leader, if it votes, and `of(progress)` for each other.
  template <class Value, class Of>
  Value reached_by_majority(Value own, Of of) const {
    std::array<Value, voters_max> all;
    auto voters = members().voters.size();
    PRAETOR_ASSERT(role_ == role::leader && voters <= all.size());
    std::size_t count = 0;
    for (auto& [id, one] : lead_.followers)
      if (one.is_voter)
        all[count++] = std::invoke(of, one);
    if (count < voters)
      all[count++] = own;
    PRAETOR_ASSERT(count == voters);
    return majority_value(std::span(all.data(), count));
  }

  // election.cpp
  bool hears_leader() const;
  void hear_leader(const node_id& from);
  void tick_election(instant now);
  void arm_election(instant now);
  void stand(instant now);
  void campaign(instant now, bool transfer);
  void ask_votes(bool trial, bool transfer);
  void count_election();
  void become_leader();
  void step_down(node_id next);
  void on(const request_vote& asked);
  void on(const request_vote_reply& answer);
  void on(const timeout_now& order);

  // leadership.cpp
  void tick_leader(instant now);
  void fall_quiet_if_deaf(instant now);
  void track_disk_stall(instant now);
  void transfer_if_disk_stalls(instant now);
  instant quorum_heard(instant by_self, instant by_nobody) const;
  void note_contact(progress& of, const echo& returned);
  void tell_successor();
  node_id best_successor() const;

  // replication.cpp
  log_index append(entry_kind kind, std::shared_ptr<const std::string> data);
  void advance_commit();
  void commit_upto(log_index reached);
  void flush_appends();
  void send_appends(const node_id& to, progress& of);
  log_index batch_end(log_index after) const;
  void send_append(const node_id& to, progress& of, log_index upto);
  void on(const append_entries_reply& answer);
  void on_refusal(progress& of, const append_entries_reply& answer);

  // loading.cpp
  void request_evicted(const node_id& to, progress& follower);

  // following.cpp
  void on(const append_entries& sent);
  bool is_sound(const append_entries& sent) const;
  void refuse(const append_entries& sent);
  /// Makes the log match the entries. Returns the last matching index.
  log_index take_entries(const append_entries& sent);
  void acknowledge();

  // membership.cpp
  void learn_configuration(const entry& one);
  void cut_log(log_index from);
  void follow_members(log_index next);
  std::optional<error> change_obstacle(const membership_change& change) const;

  // reads.cpp
  void begin_round();
  void confirm_reads();
  void fail_reads();
  void take_reads(output& out);

  // snapshots.cpp
  bool is_responsive(const progress& follower) const;
  void send_chunk(const node_id& to, progress& of);
  void on(const install_snapshot& piece);
  void on(const install_snapshot_reply& answer);
  void reply_chunk(const install_snapshot& piece, std::uint64_t offset);

  settings settings_;
  prng chance_;

  hard_state state_;
  bool state_changed_ = false;
  bool is_halted_ = false;
  role role_ = role::follower;
  node_id leader_;
  report reported_;
  std::vector<report> reports_;
  std::vector<message> send_;
  std::vector<entry_load> load_;

  log log_;
  log_index handed_;
  log_index saved_;
  log_index commit_;
  log_index applied_;
  log_index unreadable_;
  /// The size of the entries after the commit index, with their overhead.
  std::size_t uncommitted_bytes_ = 0;
  /// The configurations of the log, by their index. The first one is in force
  /// where the log begins, so its index may lie before that.
  std::map<log_index, configuration> configurations_;
  snapshot_mark snapshot_;

  /// The latest instant seen; none before the first call that brings one.
  std::optional<instant> now_;
  /// When the election timeout elapses; none for leaders.
  std::optional<instant> election_due_;
  /// Vote requests are ignored until then, as this server has heard a leader,
  /// or may have heard one before a restart (thesis, section 4.2.3).
  std::optional<instant> quiet_until_;
  /// The last term whose leader was heard, and when. A new run takes its first
  /// term for one.
  term led_;
  std::optional<instant> heard_at_;
  patience patience_;
  /// The answers to this candidate's current election.
  std::map<node_id, bool> votes_;

  leadership lead_;

  /// Of a follower: the last index known to match this term's leader, the
  /// last one acknowledged to it as durable, and what to return to it.
  log_index accepted_;
  log_index acknowledged_;
  echo echo_;
  bool is_throttled_ = false;
  std::optional<incoming> incoming_;
  std::vector<snapshot_chunk> chunks_;
  std::optional<snapshot_install> install_;
  std::vector<read_answer> answers_;
};

} // namespace praetor::raft
