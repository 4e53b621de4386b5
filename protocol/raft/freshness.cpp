#include "protocol/raft/freshness.hpp"

#include <algorithm>
#include <utility>

namespace praetor::raft {
namespace {

// Beyond this number, the newest mark is replaced, which overstates the lag.
constexpr std::size_t commit_marks_max = 256;
constexpr span commit_mark_spacing = std::chrono::milliseconds(10);
// Clocks may differ in rate by less than one part in this many.
constexpr int clock_drift_divisor = 8;

} // namespace

void freshness::on_commit(log_index commit, instant time) {
  if (!unapplied_.empty()) {
    const auto newest = unapplied_.back();
    if (time < newest.time + commit_mark_spacing)
      return;
    if (commit <= newest.commit || unapplied_.size() == commit_marks_max)
      unapplied_.pop_back();
    commit = std::max(commit, newest.commit);
  }
  unapplied_.push_back({commit, time});
}

// The clocks have no common origin, but messages that arrive further apart than
// they were sent have been delayed by the difference.
void freshness::on_append(const append_entries& append, instant now) {
  const auto sent_at = append.returned.sent_at;
  const auto elapsed = now - std::exchange(received_at_, now);
  if (std::exchange(leader_term_, append.in_term) != append.in_term) {
    queue_time_ = {};
    inherited_ = {};
    sent_at_ = sent_at;
    has_term_from_standstill_ = true;
  } else {
    queue_time_ += elapsed - elapsed / clock_drift_divisor;
  }
  if (sent_at > sent_at_) {
    const auto advance = static_cast<std::uint64_t>(sent_at) -
                         static_cast<std::uint64_t>(sent_at_);
    queue_time_ -= span(std::min<std::uint64_t>(advance, queue_time_.count()));
    sent_at_ = sent_at;
  }
  // A new leader learns only with its first commit which of the entries of
  // earlier terms are committed (Raft paper, section 8).
  if (append.previous.in_term < append.in_term)
    inherited_ = std::max(inherited_, append.previous.index);
  for (const auto& sent : append.entries) {
    if (sent.in_term == append.in_term)
      break;
    inherited_ = std::max(inherited_, sent.index);
  }
  // The first appends of a leader have no earlier one to show their delay.
  if (now >= standstill_read_by_)
    has_term_from_standstill_ = false;
  if (append.commit >= inherited_)
    on_commit(append.commit, has_term_from_standstill_ ? standstill_began_
                                                       : now - queue_time_);
}

void freshness::on_standstill(instant began, instant read_by) {
  if (began >= standstill_read_by_)
    standstill_began_ = began;
  standstill_read_by_ = read_by;
}

std::optional<instant> freshness::complete_at(log_index applied) {
  for (; !unapplied_.empty() && unapplied_.front().commit <= applied;
       unapplied_.pop_front())
    complete_at_ = std::max(complete_at_, {unapplied_.front().time});
  return complete_at_;
}

} // namespace praetor::raft
