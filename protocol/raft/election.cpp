// Leader election (paper, section 5.2) with pre-votes (thesis, section 9.6).
// Servers that hear a leader ignore candidates (thesis, section 4.2.3).

#include "protocol/base/assert.hpp"
#include "protocol/raft/core.hpp"

#include <tuple>

namespace praetor::raft {

bool core::hears_leader() const {
  if (role_ == role::leader)
    return true;
  return now_ && quiet_until_ && *now_ < *quiet_until_;
}

void core::hear_leader(const node_id& from) {
  PRAETOR_ASSERT(role_ != role::leader);
  PRAETOR_ASSERT(now_.has_value());
  if (role_ != role::follower || leader_ != from)
    become(role::follower, from);
  if (led_ == state_.current && heard_at_)
    patience_.outlasted(*now_ - *heard_at_, *now_);
  led_ = state_.current;
  heard_at_ = *now_;
  // Not what patience allows: others may have less of it, and need this vote.
  quiet_until_ = *now_ + settings_.election_timeout;
  arm_election(*now_);
}

void core::tick_election(instant now) {
  PRAETOR_ASSERT(role_ != role::leader);
  // A snapshot is replacing the log, whose end is not known until it is done.
  if (!may_stand() || (incoming_ && incoming_->installing))
    return;
  // A sole voter wins without waiting for a timeout. It still waits out the
  // leader that it has just heard: one that removed itself may hold a lease.
  if (is_voter() && members().voters.size() == 1 && !hears_leader()) {
    campaign(now, false);
    return;
  }
  if (!election_due_)
    arm_election(now);
  if (now >= *election_due_)
    stand(now);
}

span core::silence_max() const {
  // Each election raises the term, and a majority had granted its pre-vote.
  PRAETOR_ASSERT(led_ <= state_.current);
  auto elections = state_.current.value - led_.value;
  return patience_.limit(elections > 0 ? elections - 1 : 0);
}

// A timeout that is drawn later ends an election timeout from now at the
// earliest. A sole voter waits for no timeout.
std::optional<instant> core::idle_until() const {
  if (role_ == role::leader || !election_due_ || members().voters.size() < 2)
    return std::nullopt;
  return std::min(*election_due_, *now_ + settings_.election_timeout);
}

// The timeout is drawn anew each time, so that split votes do not repeat
// (paper, section 5.2).
void core::arm_election(instant now) {
  auto least = silence_max().count();
  auto extra = chance_.below(static_cast<std::uint64_t>(least));
  election_due_ = now + span{least + static_cast<span::rep>(extra)};
}

// Starts a pre-vote. A server that is cut off would otherwise raise its term
// with each timeout and depose a healthy leader on its return (thesis, section
// 9.6).
void core::stand(instant now) {
  PRAETOR_ASSERT(may_stand());
  become(role::pre_candidate, {});
  arm_election(now);
  votes_[settings_.self] = true;
  ask_votes(true, false);
  count_election();
}

void core::campaign(instant now, bool transfer) {
  PRAETOR_ASSERT(may_stand());
  PRAETOR_ASSERT(role_ != role::leader);
  enter_term({state_.current.value + 1}, settings_.self);
  become(role::candidate, {});
  arm_election(now);
  // A candidate counts its own vote before it is saved. Messages that depend on
  // the vote wait for the save, as `output` demands.
  votes_[settings_.self] = true;
  ask_votes(false, transfer);
  count_election();
}

void core::ask_votes(bool trial, bool transfer) {
  PRAETOR_ASSERT(!trial || !transfer);
  auto in_term = trial ? term{state_.current.value + 1} : state_.current;
  log_place last{log_.last_index(), log_.last_term()};
  for (auto& id : members().voters)
    if (id != settings_.self)
      send(request_vote{settings_.self, id, in_term, last, trial, transfer});
}

void core::on(const request_vote& asked) {
  // A candidate that cannot hear our leader was cut off or removed, and must
  // not depose it (thesis, section 4.2.3). The leader's lease depends on this
  // too. A transfer is an election that the leader itself has asked for.
  if (hears_leader() && !asked.transfer)
    return;
  if (asked.in_term > state_.current && !asked.trial) {
    enter_term(asked.in_term, {});
    become(role::follower, {});
  }
  auto newer = asked.in_term > state_.current;
  auto idle = role_ == role::follower || role_ == role::pre_candidate;
  auto open = asked.in_term == state_.current && idle &&
              (state_.voted_for.empty() || state_.voted_for == asked.from);
  // A winner must have all committed entries, so it needs a log that is at
  // least as up to date as a majority's: the later last term wins, then the
  // greater last index (paper, section 5.4.1).
  auto mine = std::tuple(log_.last_term(), log_.last_index());
  auto theirs = std::tuple(asked.last.in_term, asked.last.index);
  auto granted = theirs >= mine && (asked.trial ? newer : open);
  if (granted && !asked.trial) {
    if (role_ == role::pre_candidate)
      become(role::follower, {});
    PRAETOR_ASSERT(role_ == role::follower);
    state_changed_ = state_changed_ || state_.voted_for != asked.from;
    state_.voted_for = asked.from;
    arm_election(*now_);
  }
  send(request_vote_reply{settings_.self, asked.from,
                          granted ? asked.in_term : state_.current, asked.trial,
                          granted});
}

void core::on(const request_vote_reply& answer) {
  auto expected = answer.trial ? role::pre_candidate : role::candidate;
  if (role_ != expected || !members().is_voter(answer.from))
    return;
  // A pre-vote for another term answers an earlier election.
  auto asked = term{state_.current.value + (answer.trial ? 1 : 0)};
  if (answer.granted && answer.in_term != asked)
    return;
  votes_.emplace(answer.from, answer.granted);
  count_election();
}

void core::count_election() {
  PRAETOR_ASSERT(role_ == role::candidate || role_ == role::pre_candidate);
  // A lost election ends with the next timeout, which starts another.
  if (count_votes(members().voters, votes_) != ballot::won)
    return;
  if (role_ == role::pre_candidate) {
    campaign(*now_, false);
    return;
  }
  PRAETOR_ASSERT(state_.voted_for == settings_.self);
  become_leader();
}

void core::become_leader() {
  PRAETOR_ASSERT(role_ == role::candidate);
  PRAETOR_ASSERT(log_.last_term() < state_.current);
  become(role::leader, settings_.self);
  election_due_.reset();
  incoming_.reset();
  led_ = state_.current;
  heard_at_.reset();
  lead_.since = lead_.contact = lead_.ticked = *now_;
  follow_members(log_.last_index().next());
  // Entries of earlier terms are committed only through one of this term
  // (paper, section 5.4.2). Without a no-op they and all reads would wait for
  // the next command (section 8).
  append(entry_kind::noop, nullptr);
}

void core::step_down(node_id next) {
  PRAETOR_ASSERT(role_ == role::leader);
  PRAETOR_ASSERT(next != settings_.self);
  become(role::follower, std::move(next));
}

// The leader hands over (thesis, section 3.10). It has seen that this log is
// complete. A pre-vote would fail, as the voters still hear the leader.
void core::on(const timeout_now& order) {
  if (order.from != leader_ || role_ != role::follower || !may_stand())
    return;
  if (incoming_ && incoming_->installing)
    return;
  campaign(*now_, true);
}

} // namespace praetor::raft
