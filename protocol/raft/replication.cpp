// The leader's side of log replication (paper, section 5.3) and the commitment
// of entries (section 5.4).

#include "protocol/base/assert.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/raft/core.hpp"

#include <algorithm>
#include <utility>

namespace praetor::raft {

result<log_index> core::propose(std::shared_ptr<const std::string> data) {
  PRAETOR_ASSERT(data != nullptr);
  if (role_ != role::leader)
    return no_leader();
  if (is_transferring())
    return fail(errc::unavailable,
                "Raft: leadership is being transferred to " + lead_.successor);
  auto size = data->size();
  if (size > settings_.proposal_bytes_max)
    return fail(errc::too_large,
                "Raft: proposal of " + std::to_string(size) +
                    " bytes; the limit is " +
                    std::to_string(settings_.proposal_bytes_max));
  auto waiting = uncommitted_bytes_ + size + entry_overhead;
  if (waiting > settings_.uncommitted_bytes_max)
    return fail(errc::unavailable,
                "Raft: " + std::to_string(waiting) +
                    " bytes would be uncommitted; the limit is " +
                    std::to_string(settings_.uncommitted_bytes_max));
  return append(entry_kind::command, std::move(data));
}

log_index core::append(entry_kind kind,
                       std::shared_ptr<const std::string> data) {
  PRAETOR_ASSERT(role_ == role::leader || log_.last_index().value == 0);
  entry one{log_.last_index().next(), state_.current, kind, std::move(data)};
  uncommitted_bytes_ += one.bytes().size() + entry_overhead;
  log_.append(std::move(one));
  learn_configuration(log_.at(log_.last_index()));
  PRAETOR_ASSERT(log_.last_index() > commit_);
  return log_.last_index();
}

void core::saved(log_index upto, term in_term) {
  // Entries that a snapshot covers, or that were replaced during the save, are
  // no longer in the log.
  auto held = log_.term_at(upto);
  if (upto <= saved_ || !held || *held != in_term)
    return;
  PRAETOR_ASSERT(upto <= handed_);
  saved_ = upto;
  if (role_ == role::leader)
    advance_commit();
  else if (!leader_.empty() && std::min(saved_, accepted_) > acknowledged_)
    acknowledge();
}

void core::advance_commit() {
  PRAETOR_ASSERT(role_ == role::leader);
  if (commit_ == log_.last_index())
    return;
  auto reached = reached_by_majority(saved_, &progress::match);
  if (reached <= commit_)
    return;
  // An entry of an earlier term may be on a majority and still be overwritten
  // by a leader with a later last term. Only an entry of this term is committed
  // by counting; it commits those before it (paper, section 5.4.2, figure 8).
  if (log_.term_at(reached) != state_.current)
    return;
  commit_upto(reached);
  begin_round();
  if (committed_members().is_voter(settings_.self))
    return;
  // This leader's own removal is committed: it steps down (thesis, section
  // 4.2.2), and the most up-to-date follower stands without waiting for its
  // timeout.
  if (auto next = best_successor(); !next.empty())
    send(timeout_now{settings_.self, next, state_.current});
  step_down({});
}

void core::commit_upto(log_index reached) {
  PRAETOR_ASSERT(reached <= log_.last_index());
  for (auto i = commit_.next(); i <= reached; i = i.next()) {
    auto cost = log_.at(i).bytes().size() + entry_overhead;
    PRAETOR_ASSERT(uncommitted_bytes_ >= cost);
    uncommitted_bytes_ -= cost;
  }
  commit_ = std::max(commit_, reached);
}

// Called when the output is taken rather than at each append, so that all
// entries since then go in one message.
void core::flush_appends() {
  if (role_ != role::leader || lead_.is_quiet)
    return;
  for (auto& [id, of] : lead_.followers)
    send_appends(id, of);
  tell_successor();
}

void core::send_appends(const node_id& to, progress& of) {
  auto held = of.next > log_.base_index();
  echo fresh{now_->time_since_epoch().count(), lead_.round};
  // A snapshot goes only to followers that answer: it is too much to send in
  // vain.
  if (of.how != sending::snapshot && !held && is_responsive(of))
    of.send_snapshot(snapshot_);
  if (of.how == sending::snapshot && !is_responsive(of))
    of.probe_from(of.next);
  if (of.how == sending::snapshot) {
    if (std::exchange(of.chunk_due, false))
      send_chunk(to, of);
  } else if (held && of.next <= log_.evicted_index()) {
    request_evicted(to, of);
  } else if (held) {
    while (of.next <= log_.last_index() &&
           of.has_room(settings_.in_flight_max)) {
      of.echo_sent = fresh;
      send_append(to, of, batch_end({of.next.value - 1}));
    }
  }
  // Followers answer reads too, so they learn of a new commit index at once.
  auto news = of.how == sending::replicate && of.commit_sent < commit_;
  // A heartbeat is sent even right after entries, whose acknowledgement waits
  // for the follower's disk. Without it, slow disks would look like a lost
  // quorum.
  if (of.heartbeat_due)
    of.echo_sent = fresh;
  if (std::exchange(of.heartbeat_due, false) || news)
    send_append(to, of, {of.next.value - 1});
}

log_index core::batch_end(log_index after) const {
  PRAETOR_ASSERT(after < log_.last_index());
  auto limit = std::min(log_.last_index().value,
                        after.value + settings_.append_entries_max);
  auto end = after.next();
  auto bytes = log_.at(end).bytes().size() + entry_overhead;
  while (end.value < limit) {
    bytes += log_.at(end.next()).bytes().size() + entry_overhead;
    if (bytes > settings_.append_bytes_max)
      break;
    end = end.next();
  }
  return end;
}

/// Sends the entries from `of.next` to `upto`; a heartbeat when there are none.
void core::send_append(const node_id& to, progress& of, log_index upto) {
  log_place previous{{of.next.value - 1}, {}};
  // The term of an entry before this log is unknown. Index 0 matches in every
  // log, so the message is only a heartbeat.
  auto known = log_.term_at(previous.index);
  if (of.how == sending::snapshot || !known)
    previous = {};
  else
    previous.in_term = *known;
  if (send_.empty())
    send_.reserve(lead_.followers.size());
  append_entries made{settings_.self, to,          state_.current, previous, {},
                      commit_,        of.echo_sent};
  of.commit_sent = commit_;
  if (upto >= of.next) {
    PRAETOR_ASSERT(known.has_value());
    PRAETOR_ASSERT(previous.index >= log_.evicted_index());
    made.entries = log_.slice(previous.index, upto);
    of.sent(upto);
  }
  send(std::move(made));
}

void core::on(const append_entries_reply& answer) {
  if (role_ != role::leader || answer.in_term != state_.current)
    return;
  auto found = lead_.followers.find(answer.from);
  auto last = log_.last_index();
  if (found == lead_.followers.end() || answer.match > last ||
      answer.accepted > last)
    return;
  auto& of = found->second;
  note_contact(of, answer.returned);
  if (!answer.success) {
    on_refusal(of, answer);
  } else {
    of.matched(answer.match, *now_);
    auto has_snapshot =
        of.how == sending::snapshot && of.match >= of.snapshot.last.index;
    if (of.how == sending::probe || has_snapshot)
      of.replicate_after(std::max(answer.accepted, answer.match));
    advance_commit();
  }
  if (role_ == role::leader)
    confirm_reads();
}

// Backs `next` up by a whole conflicting term per refusal instead of one entry
// (paper, section 5.3, last paragraphs).
void core::on_refusal(progress& of, const append_entries_reply& answer) {
  if (of.how == sending::snapshot)
    return;
  if (answer.refused <= of.match) {
    // Late refusals must not undo progress that was made since.
    if (instant{span{answer.returned.sent_at}} <= of.matched_at)
      return;
    // The follower was asked after it had acknowledged the entry, so its disk
    // has lost it: damage in a last batch passes for a torn write. Without
    // this, it would refuse every append until another server leads.
    of.match = {};
  }
  if (of.how == sending::probe && answer.refused.next() != of.next)
    return;
  if (of.how == sending::replicate && answer.refused >= of.next)
    return;
  auto from = answer.conflict.index;
  // If this log has the conflicting term too, the logs may match up to its last
  // entry of that term.
  if (answer.conflict.in_term.value > 0) {
    auto i = std::min(answer.refused, log_.last_index());
    while (i > log_.base_index() && i > of.match &&
           *log_.term_at(i) > answer.conflict.in_term)
      --i.value;
    if (log_.term_at(i) == answer.conflict.in_term)
      from = i.next();
  }
  of.probe_from(std::max(std::min(from, answer.refused), log_index{1}));
  PRAETOR_ASSERT(of.next <= std::max(answer.refused, of.match.next()));
}

} // namespace praetor::raft
