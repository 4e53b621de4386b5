// Linearizable reads without a log entry (paper, section 8; thesis, section
// 6.4). Either a quorum confirms that this server still leads (ReadIndex), or
// the quorum's last answers guarantee that nobody else leads yet (the lease).

#include "protocol/base/assert.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/raft/core.hpp"

#include <utility>

namespace praetor::raft {

status core::read(std::uint64_t ticket, instant now) {
  see(now);
  if (role_ != role::leader)
    return no_leader();
  if (reads_waiting() >= settings_.reads_max)
    return fail(errc::unavailable,
                "Raft: " + std::to_string(settings_.reads_max) +
                    " reads are already pending, which is the limit");
  lead_.next_reads.push_back(ticket);
  begin_round();
  return {};
}

std::size_t core::reads_waiting() const {
  return lead_.reads.size() + lead_.confirmed.size() + lead_.next_reads.size();
}

// A round confirms only reads that came before it began. A later one could miss
// the writes of a leader that was elected after a follower had answered. It
// waits for the next round, with all others that come meanwhile.
void core::begin_round() {
  PRAETOR_ASSERT(role_ == role::leader);
  if (!lead_.reads.empty() || lead_.next_reads.empty() ||
      !has_committed_in_term())
    return;
  ++lead_.round;
  for (auto ticket : std::exchange(lead_.next_reads, {}))
    lead_.reads.push_back({ticket, commit_});
  for (auto& [id, of] : lead_.followers)
    of.heartbeat_due = of.heartbeat_due || of.is_voter;
  confirm_reads();
}

void core::confirm_reads() {
  PRAETOR_ASSERT(role_ == role::leader);
  if (lead_.reads.empty())
    return;
  if (reached_by_majority(lead_.round, &progress::round) < lead_.round)
    return;
  for (auto& one : std::exchange(lead_.reads, {}))
    lead_.confirmed.push_back(one);
  begin_round();
}

void core::fail_reads() {
  PRAETOR_ASSERT(role_ == role::leader);
  for (auto* waiting : {&lead_.reads, &lead_.confirmed})
    for (auto& one : *waiting)
      answers_.push_back({one.ticket, false, {}});
  for (auto ticket : lead_.next_reads)
    answers_.push_back({ticket, false, {}});
}

void core::take_reads(output& out) {
  out.reads.swap(answers_);
  if (lead_.confirmed.empty())
    return;
  for (auto& one : std::exchange(lead_.confirmed, {})) {
    PRAETOR_ASSERT(one.index <= commit_);
    if (one.index <= applied_)
      out.reads.push_back({one.ticket, true, one.index});
    else
      lead_.confirmed.push_back(one);
  }
}

std::optional<instant> core::lease_end() const {
  if (role_ != role::leader)
    return std::nullopt;
  // The commit index may lag behind what the last leader acknowledged (paper,
  // section 8).
  if (!has_committed_in_term())
    return std::nullopt;
  if (lead_.lease_is_void)
    return std::nullopt;
  // A follower that hears this leader votes for nobody else for an election
  // timeout (thesis, section 6.4.1). The lease counts from when the message
  // left, which was earlier, and is shorter, as the follower's clock may be
  // fast.
  auto lease = settings_.election_timeout -
               settings_.election_timeout / lease_margin_divisor;
  auto heard = quorum_heard(instant::max(), instant::min());
  if (heard == instant::min())
    return std::nullopt;
  // `instant::max()`: a sole voter is its own quorum.
  PRAETOR_ASSERT(heard == instant::max() || heard <= *now_);
  return heard == instant::max() ? heard : heard + lease;
}

std::optional<log_index> core::lease_read(instant now) const {
  auto end = lease_end();
  if (!end || now >= *end)
    return std::nullopt;
  return commit_;
}

} // namespace praetor::raft
