#pragma once

// The membership protocol of one pool member as a value: SWIM (Das, Gupta and
// Motivala, 2002) with Lifeguard (Dadgar, Phillips and Currey, 2017). Packets,
// streams and time go in; packets, streams and events come out of
// `take_output`. The core has no clock, no socket and no randomness but its
// seed, so equal inputs give equal outputs, and a copy can be run on from the
// same point.
//
// The shell calls `tick` when `next_deadline` has come. A late call means that
// the process was not scheduled. The core then postpones its timeouts by the
// delay, because the answers that would have prevented them may be waiting
// unread.

#include "protocol/base/prng.hpp"
#include "protocol/gossip/broadcasts.hpp"
#include "protocol/gossip/distant_members.hpp"
#include "protocol/gossip/event_log.hpp"
#include "protocol/gossip/output.hpp"
#include "protocol/gossip/suspicion.hpp"

#include <set>
#include <utility>

#include <utility>

namespace praetor::gossip {

/// The name, address and tags of this member.
struct identity {
  std::string name;
  endpoint at;
  tag_map tags;
  /// The first incarnation. It should exceed that of any earlier run, so the
  /// shell passes the wall clock. Otherwise the member catches up when it hears
  /// the others' claims about it.
  std::uint64_t incarnation = 1;
};

/// Whether name, tags and address are within their limits.
status check_identity(const identity& self);

/// Totals since the start.
struct counters {
  std::uint64_t packets_in = 0;
  std::uint64_t packets_malformed = 0;
  std::uint64_t packets_out = 0;
  std::uint64_t bytes_out = 0;
  std::uint64_t probes = 0;
  std::uint64_t probes_failed = 0;
  std::uint64_t probes_degraded = 0; // begun with a health score above 0
  std::uint64_t probes_answered = 0;
  /// Consecutive probes that were answered only over TCP.
  std::uint64_t tcp_only_streak = 0;
  span last_round_trip{}; // of the latest answered probe
  // Accepted claims about other members.
  std::uint64_t alive_claims = 0;
  std::uint64_t suspect_claims = 0;
  std::uint64_t dead_claims = 0;
  std::uint64_t refutations = 0;
  std::uint64_t stalls = 0;
  friend bool operator==(const counters&, const counters&) = default;
};

/// What a finished probe has shown about the direct path to its target.
struct probe_result {
  std::string target;
  std::optional<span> round_trip; // absent: no direct ack has arrived
  friend bool operator==(const probe_result&, const probe_result&) = default;
};

class core {
public:
  core(settings chosen, const identity& self, prng chance, instant now);

  // -- inputs

  /// A datagram has arrived.
  void handle(std::string_view bytes, const endpoint& from, instant now);
  /// Runs everything that is due.
  void tick(instant now);
  /// A stream that we opened was answered, or has failed.
  void on_answer(ticket which, const exchange_answer& answer, instant now);
  /// Returns the answer to a stream that another member opened.
  std::string serve(std::string_view request, const endpoint& from,
                    instant now);

  // -- commands

  /// Exchanges states with that member; the event `join_ended` has the result.
  result<ticket> join(const endpoint& whom, instant now);
  /// Joins a member that an earlier run knew, unless another pool has its
  /// address now. Only the tag "id" is needed, if it is known.
  result<ticket> rejoin(const alive& expected, instant now);
  /// Announces our leave; the event `leave_ended` follows when it is complete.
  status leave(instant now);
  /// Marks a failed member as left, and with `prune` also forgets it.
  status force_leave(const std::string& name, bool prune, instant now);
  status set_tags(const tag_map& tags, instant now);
  status fire_event(std::string name, std::string payload, instant now);

  // -- outputs

  output take_output() { return std::exchange(out_, {}); }
  bool has_output() const;
  /// When to call `tick`; there is always a time.
  instant next_deadline() const;

  // -- state

  const settings& chosen() const { return settings_; }
  /// All members by name, including this one.
  const std::map<std::string, member>& members() const { return members_; }
  const member* find(const std::string& name) const;
  const member& self() const;
  bool is_suspect(const std::string& name) const;
  const distant_members& distant() const { return distant_; }
  /// The number of alive and leaving members.
  std::size_t present() const { return present_; }
  /// Lifeguard's health score. 0 is healthy; a higher score makes our probes
  /// wait longer.
  int health_score() const { return awareness_; }
  const counters& counted() const { return counters_; }
  /// Returns the result of the latest probe once.
  std::optional<probe_result> take_probe_result() {
    return std::exchange(probe_result_, {});
  }
  std::size_t queued_broadcasts() const {
    return rumours_.size() + event_rumours_.size();
  }
  /// The last known coordinate of a member that we have probed.
  const coordinate* coordinate_of(const std::string& name) const;
  bool has_left() const { return farewell_ == farewell::done; }

  /// Asserts what must hold after every call.
  void check_invariants() const;

  friend bool operator==(const core&, const core&) = default;

private:
  /// Our probe in progress.
  struct probe {
    std::uint32_t number = 0;
    std::string target;
    instant sent{};
    instant direct_until{};
    instant until{};
    bool indirect = false;
    int asked = 0; // helpers that answer with an ack or a nack
    int nacks = 0;
    ticket by_stream = 0;
    bool reached_by_stream = false;
    bool refused = false;
    friend bool operator==(const probe&, const probe&) = default;
  };
  /// A ping that we send for another member.
  struct relay {
    endpoint whom;
    std::uint32_t number = 0; // the other member's number
    instant nack_at{};
    instant until{};
    bool nacked = false;
    friend bool operator==(const relay&, const relay&) = default;
  };
  /// A stream that we opened.
  struct open_exchange {
    /// The last two only read the other side's state; see reconnecting.cpp.
    enum class purpose : std::uint8_t { join, sync, ping, reconnect, rejoin };
    purpose why = purpose::sync;
    endpoint whom;
    alive expected = {};
    std::optional<ticket> continues = {}; // the ticket that the caller has
    std::optional<push_pull> deferred_answer = {};
    friend bool operator==(const open_exchange&,
                           const open_exchange&) = default;
  };
  /// Leaving: `leave_intent` is spread, then `dead`, then we stay for a while.
  enum class farewell : std::uint8_t { none, announced, said, staying, done };
  /// The claim of a member's name from another address, which waits until the
  /// name is free.
  struct contest_for_name {
    alive claim;
    instant since{};
    instant first{};                   // the first claim from this address
    bool has_holder_responded = false; // to a probe sent after `first`
    bool was_rejected = false;         // the claimant has not joined
    friend bool operator==(const contest_for_name&,
                           const contest_for_name&) = default;
  };

  // -- core.cpp
  void enter(instant now);
  void promise() { promised_ = next_deadline(); }
  void send(const endpoint& to, const message& what);
  void send(const endpoint& to, std::string packet);
  void send(const member& to, const std::string& messages);
  void fill(std::string& packet, std::size_t most);
  void spread(const std::string& subject, const message& what);
  void gossip();
  void report(note::level how, std::string text);
  void report(change what, const member& who);
  member& own();
  span awareness_scaled(span time) const;
  void be_aware(int delta);
  std::vector<std::string> pick(int count, const std::string& but,
                                bool (*wanted)(const core&, const member&));
  bool is_recently_gone(const member& one) const;
  void reap();

  // -- probing.cpp
  void probe_next();
  void start_probe(const member& target);
  void probe_indirectly();
  void end_probe(bool answered);
  void fail_probe();
  void tick_probe();
  void tick_relays();
  void on(const ping& heard, const endpoint& from);
  void on(const ping_request& heard, const endpoint& from);
  void on(const ack& heard, const endpoint& from);
  void on(const nack& heard, const endpoint& from);
  void on(const wrong_recipient& heard, const endpoint& from);
  void on_ping_answer(ticket which, const exchange_answer& answer);
  instant probing_deadline() const;

  // -- claims.cpp
  void on(const alive& heard, const endpoint& from);
  void on(const suspect& heard, const endpoint& from);
  void on(const dead& heard, const endpoint& from);
  void on(const leave_intent& heard, const endpoint& from);
  void on(const user_event& heard, const endpoint& from);
  bool is_let_in(const alive& heard);
  void meet(const alive& heard);
  bool may_move(const member& known, const alive& heard) const;
  void contest(const member& known, const alive& heard,
               bool is_rejected = false);
  void settle_contests();
  void renew(member& known, const alive& heard);
  void begin_suspicion(const member& known, const suspect& heard);
  void refute(std::uint64_t accused, const std::string& why);
  void announce();
  void look_for_id_conflict(const member& who);
  void set_status(member& who, member_status status);
  span remaining_suspicion(const std::string& name) const;
  void tick_suspicions();
  void forget(const std::string& name, bool reported);

  // -- syncing.cpp
  push_pull own_state(bool join) const;
  status check_can_join() const;
  ticket open(open_exchange::purpose why, const endpoint& whom,
              std::string bytes, span timeout);
  status admit(const push_pull& theirs);
  void merge(const push_pull& theirs);
  result<push_pull> read_state(const exchange_answer& answer) const;
  std::string take_state(const open_exchange& which,
                         const exchange_answer& answer);
  void end_join(ticket which, const endpoint& whom, std::string failure);
  void sync_next();
  void reconnect();
  span push_pull_after() const;

  // -- reconnecting.cpp
  static recipient recipient_of(const member& target);
  bool is_for_us(const recipient& named, const endpoint& from) const;
  void reject_packet(const std::vector<message>& messages,
                     const endpoint& from);
  bool is_for_us(const push_pull& theirs, const push_pull& ours) const;
  ticket identify(open_exchange::purpose why, const endpoint& whom,
                  const alive& expected);
  void on_identified(ticket which, open_exchange request,
                     result<push_pull> theirs);
  void resume_rejoins();

  // -- duplicates.cpp
  const member* holder_against(const alive& claimant, bool is_alone) const;
  status reject_duplicates(const push_pull& theirs);
  status check_own_name(const push_pull& theirs);
  void report_rejection(const std::string& prefix, const std::string& failure);

  // -- leaving.cpp
  void tick_farewell();

  settings settings_;
  std::string name_;
  prng chance_;
  instant now_{};    // our time, which skips stalls
  span stalled_{};   // sum of the stalls: how far the shell's clock is ahead
  instant promised_; // the last deadline given to the shell, on its clock

  std::map<std::string, member> members_;
  std::size_t present_ = 1;
  std::map<std::string, std::string> ids_; // tag "id" -> name of the member
  std::vector<std::string> ring_; // all other members, in the order of probing
  std::size_t next_in_ring_ = 0;
  suspicions suspicions_;
  std::map<std::string, contest_for_name> contests_; // by the member's name
  broadcasts rumours_;
  broadcasts event_rumours_{recent_events_max};
  event_log events_;

  std::uint32_t next_number_ = 1;
  std::optional<probe> probe_;
  std::map<std::uint32_t, relay> relays_; // by the number of our ping
  int awareness_ = 0;
  coordinate_client places_;
  std::map<std::string, coordinate> places_of_;
  distant_members distant_;

  ticket next_ticket_ = 1;
  std::map<ticket, open_exchange> open_;
  std::set<std::string> turned_away_; // rejected hosts that were logged
  /// The node ID of each member that was passed to `rejoin`, by name.
  std::map<std::string, std::string> remembered_ids_;
  farewell farewell_ = farewell::none;
  instant farewell_until_{};

  instant next_probe_{};
  instant next_gossip_ = instant::max(); // no rumours to send
  instant next_push_pull_{};
  instant next_reconnect_{};
  instant next_reap_{};
  counters counters_;
  std::optional<probe_result> probe_result_;
  output out_;
};

} // namespace praetor::gossip
