#include "protocol/raft/core.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/raft/invariants.hpp"

#include <algorithm>
#include <utility>

namespace praetor::raft {

status check_recovered(const hard_state& state, const log& entries,
                       log_index applied) {
  if (entries.last_term() > state.current)
    return fail(errc::corrupt, "Raft: the log reaches term " +
                                   std::to_string(entries.last_term().value) +
                                   " but the saved term is " +
                                   std::to_string(state.current.value));
  if (applied < entries.base_index() || applied > entries.last_index())
    return fail(errc::corrupt,
                "Raft: the applied index " + std::to_string(applied.value) +
                    " is outside the log, " +
                    std::to_string(entries.base_index().value) + " to " +
                    std::to_string(entries.last_index().value));
  if (state.current.value == 0 && !state.voted_for.empty())
    return fail(errc::corrupt, "Raft: the saved state has a vote in term 0");
  auto first = entries.base_index().next();
  for (auto i = first; i <= entries.last_index(); i = i.next())
    if (auto& one = entries.at(i); one.kind == entry_kind::configuration)
      if (auto read = decode_configuration(one.bytes()); !read)
        return read.failure();
  return {};
}

core::core(settings chosen, hard_state recovered, log recovered_log,
           log_index applied, prng seed)
    : settings_(std::move(chosen)), chance_(seed), state_(std::move(recovered)),
      log_(std::move(recovered_log)), handed_(log_.last_index()),
      saved_(log_.last_index()), commit_(applied), applied_(applied),
      led_(state_.current), patience_(settings_.election_timeout) {
  PRAETOR_ASSERT(check_settings(settings_));
  PRAETOR_ASSERT(check_recovered(state_, log_, applied));
  reported_ = {role_, state_.current, leader_};
  configurations_[log_.base_index()] = {settings_.voters, settings_.nonvoters};
  snapshot_ = mark_at(log_.base_index());
  // Entries after the applied index count as uncommitted until `restore_commit`
  // or the next leader says otherwise.
  auto first = log_.base_index().next();
  for (auto i = first; i <= log_.last_index(); i = i.next()) {
    learn_configuration(log_.at(i));
    if (i > commit_)
      uncommitted_bytes_ += log_.at(i).bytes().size() + entry_overhead;
  }
  check_invariants();
}

// Logs with the same term at an index are equal up to it (paper, section 5.3).
void core::restore_commit(const log_place& committed) {
  if (log_.term_at(committed.index) == committed.in_term)
    commit_upto(committed.index);
}

bool core::is_voter() const {
  return members().is_voter(settings_.self);
}

// A server stands although its own log removes it. Until the removal is
// committed it may be the only one whose log a majority would vote for, and the
// cluster would be without a leader for ever (thesis, section 4.2.2).
bool core::may_stand() const {
  return is_voter() || committed_members().is_voter(settings_.self);
}

void core::see(instant now) {
  // A follower that has just heard a leader votes for nobody else, and the
  // leader's lease relies on that. A restart forgets when it was, so the start
  // counts instead: else another leader could commit writes while the old one
  // still answers reads from its lease. A server that is the only voter of
  // every known configuration has no other leader to wait for.
  auto rules_alone = [this](auto& each) {
    return each.second.voters == std::vector<node_id>{settings_.self};
  };
  if (!now_ && state_.current.value > 0 &&
      !std::all_of(configurations_.begin(), configurations_.end(), rules_alone))
    quiet_until_ = now + settings_.election_timeout;
  if (!now_ || now > *now_)
    now_ = now;
  PRAETOR_ASSERT(*now_ >= now);
}

void core::tick(instant now) {
  if (now_ && now < *now_)
    return;
  see(now);
  if (role_ == role::leader)
    tick_leader(now);
  else if (!is_halted_)
    tick_election(now);
}

// The term carries over, so the server still votes at most once in each.
bool core::admits(const node_id& recipient,
                  std::optional<std::uint64_t> generation) {
  if (is_halted_ || recipient != settings_.self)
    return false;
  if (log_.last_index().value == 0 && !incoming_ && !may_stand())
    enter_generation(generation.value_or(0));
  if (generation.value_or(0) != state_.generation)
    return false;
  if (generation)
    end_rollback();
  return true;
}

void core::end_rollback() {
  if (named_generation())
    return;
  state_.is_past_rollback = true;
  state_changed_ = true;
}

std::optional<std::uint64_t> core::named_generation() const {
  if (state_.generation == 0 && !state_.is_past_rollback)
    return std::nullopt;
  return state_.generation;
}

void core::enter_generation(std::uint64_t next) {
  PRAETOR_ASSERT(log_.last_index().value == 0);
  if (std::exchange(state_.generation, next) == next)
    return;
  state_.is_past_rollback = false;
  state_changed_ = true;
}

void core::set_halted(bool is_halted) {
  if (std::exchange(is_halted_, is_halted) != is_halted && is_halted)
    become(role::follower, {});
}

void core::step(const message& received, instant now) {
  see(now);
  if (recipient(received) != settings_.self ||
      sender(received) == settings_.self || sender(received).empty() ||
      term_of(received).value > term_max)
    return;
  lead_.unheard = {};
  lead_.is_quiet = false;
  if (auto* asked = std::get_if<request_vote>(&received)) {
    on(*asked);
    return;
  }
  if (!meet_term(received))
    return;
  std::visit([this](auto& one) { on(one); }, received);
}

bool core::meet_term(const message& received) {
  auto theirs = term_of(received);
  if (theirs == state_.current)
    return true;
  if (auto* answer = std::get_if<request_vote_reply>(&received);
      answer && answer->trial && answer->granted)
    return true; // it names the term of the election that would follow
  if (theirs > state_.current) {
    enter_term(theirs, {});
    become(role::follower, {});
    return true;
  }
  // The refusal of an old leader's message tells it of the newer term.
  return std::holds_alternative<append_entries>(received) ||
         std::holds_alternative<install_snapshot>(received);
}

[[gnu::flatten]] output core::take_output() {
  flush_appends();
  output out;
  if (std::exchange(state_changed_, false))
    out.save_state = state_;
  if (handed_ < log_.last_index()) {
    out.save = log_.slice(handed_, log_.last_index());
    handed_ = log_.last_index();
  }
  out.chunks.swap(chunks_);
  out.install.swap(install_);
  out.send.swap(send_);
  out.load.swap(load_);
  if (auto upto = applicable_index(); upto > applied_) {
    out.apply = log_.slice(applied_, upto);
    applied_ = upto;
    log_.evict(applied_, settings_.resident_bytes_max);
  }
  take_reads(out);
  out.reports.swap(reports_);
  PRAETOR_ASSERT(out.save.empty() || out.save.back().index == handed_);
  PRAETOR_ASSERT(out.apply.empty() || out.apply.back().index == applied_);
  return out;
}

// A quorum may commit an entry before this server has saved it. Applying it
// at once could, after a crash, leave a snapshot that is ahead of the log.
log_index core::applicable_index() const {
  if (incoming_ && incoming_->installing)
    return applied_;
  return std::max(applied_, std::min(commit_, saved_));
}

bool core::has_committed_in_term() const {
  auto found = log_.term_at(commit_);
  return found && *found == state_.current && commit_.value > 0;
}

void core::become(role next, node_id leader) {
  PRAETOR_ASSERT((next == role::leader) == (leader == settings_.self));
  PRAETOR_ASSERT(next == role::follower || next == role::leader ||
                 leader.empty());
  if (role_ == role::leader)
    fail_reads();
  role_ = next;
  leader_ = std::move(leader);
  votes_.clear();
  lead_ = {};
  accepted_ = {};
  acknowledged_ = {};
  echo_ = {};
  if (role_ == role::follower && !election_due_ && now_)
    arm_election(*now_);
  report_change();
}

void core::report_change() {
  report now{role_, state_.current, leader_};
  if (now == reported_)
    return;
  reported_ = now;
  reports_.push_back(std::move(now));
}

void core::enter_term(term next, node_id vote) {
  PRAETOR_ASSERT(next > state_.current);
  state_.current = next;
  state_.voted_for = std::move(vote);
  state_changed_ = true;
}

void core::check_invariants() const {
  check_core(*this);
}

} // namespace praetor::raft
