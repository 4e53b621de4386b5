// A leader's timers: it sends heartbeats, falls quiet and later steps down when
// no quorum answers (thesis, section 6.2), and transfers leadership on request
// or when its disk is much slower than the others (section 3.10).

#include "protocol/base/assert.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/raft/core.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace praetor::raft {

[[gnu::flatten]] instant core::quorum_heard(instant by_self,
                                            instant by_nobody) const {
  return reached_by_majority(
      by_self, [=](auto& of) { return of.contact.value_or(by_nobody); });
}

instant core::quorum_contact() const {
  PRAETOR_ASSERT(now_.has_value());
  // A new leader has heard no answers yet. Its followers get an election
  // timeout from the start of the term to give one.
  return quorum_heard(*now_, lead_.since);
}

void core::note_contact(progress& of, const echo& returned) {
  PRAETOR_ASSERT(role_ == role::leader);
  instant left{span{returned.sent_at}};
  // The contact counts from when the message left, not from when its answer
  // came: the follower's promise not to vote began somewhere in between. An
  // instant outside this term is not from one of our messages.
  if (left < lead_.since || left > *now_ || returned.round > lead_.round)
    return;
  of.contact = of.contact ? std::max(*of.contact, left) : left;
  of.round = std::max(of.round, returned.round);
}

// The heartbeats of a leader that hears nobody would keep its followers from
// electing another. If they were only slow, their answers or pre-votes end the
// quiet, and the writes under way go on.
void core::fall_quiet_if_deaf(instant now) {
  // While this server stood still, nobody had anything to answer.
  lead_.unheard +=
      std::min(now - std::exchange(lead_.ticked, now), settings_.heartbeat);
  lead_.is_quiet = std::min(lead_.unheard, lead_.silence) >= silence_max();
}

void core::track_disk_stall(instant now) {
  auto& stall = lead_.stall;
  if (stall && std::exchange(stall->saved, saved_) != saved_) {
    stall->last_lag =
        now - std::exchange(stall->behind_since, std::nullopt).value_or(now);
    if (stall->last_lag < disk_lag_min)
      stall.reset();
    // Only the next write shows whether the disk has recovered.
    else if (saved_ == log_.last_index() && !is_transferring() &&
             now - stall->since < disk_stall_max)
      append(entry_kind::noop, nullptr);
  }
  if (commit_ <= saved_)
    return;
  if (!stall)
    stall = disk_stall{saved_, now};
  stall->behind_since = stall->behind_since.value_or(now);
}

// A leader applies only what it has saved, so its disk delays all writes while
// its heartbeats prevent an election.
void core::transfer_if_disk_stalls(instant now) {
  track_disk_stall(now);
  auto& stall = lead_.stall;
  if (!stall || now - stall->since < disk_stall_max || is_transferring())
    return;
  // The other disks may have stalled since, and then an election cannot help.
  // A probe alone is repeated only on a hung disk, or the no-ops would not end.
  if (!stall->probe ||
      (now - stall->probe_committed_at.value_or(now) >= disk_stall_max &&
       (log_.last_index() > *stall->probe || saved_.next() < *stall->probe))) {
    stall->probe = append(entry_kind::noop, nullptr);
    stall->probed_at = now;
    stall->probe_committed_at.reset();
  }
  if (commit_ < *stall->probe)
    return;
  const auto committed_at = stall->probe_committed_at.value_or(now);
  stall->probe_committed_at = committed_at;
  const auto lag =
      std::max(stall->last_lag, now - stall->behind_since.value_or(now));
  if (saved_ < *stall->probe && now - committed_at >= disk_resume_skew &&
      committed_at - stall->probed_at <= lag / disk_lag_divisor)
    (void)transfer_leadership({});
}

void core::tick_leader(instant now) {
  PRAETOR_ASSERT(role_ == role::leader);
  auto contact = quorum_contact();
  // Late, as all writes under way fail. Safety does not depend on it.
  if (contact + lead_without_quorum_max() <= now) {
    step_down({});
    return;
  }
  if (contact > lead_.contact) {
    patience_.outlasted(lead_.silence, now);
    lead_.contact = contact;
  }
  lead_.silence = now - lead_.contact;
  PRAETOR_ASSERT(lead_.silence >= span{});
  fall_quiet_if_deaf(now);
  if (!lead_.successor.empty() && now >= lead_.successor_due)
    lead_.successor.clear();
  transfer_if_disk_stalls(now);
  for (auto& [id, of] : lead_.followers)
    if (of.chunk_repeat && now >= *of.chunk_repeat && of.contact &&
        now < *of.contact + settings_.election_timeout)
      of.chunk_due = true;
  for (auto& [id, of] : lead_.followers) {
    // An append or a round of reads that was answered has served as one.
    auto last =
        std::max(of.heartbeat_at,
                 of.how == sending::replicate ? of.contact : std::nullopt);
    if (now < last.value_or(lead_.since) + settings_.heartbeat)
      continue;
    of.heartbeat_at = now;
    of.heartbeat_due = true;
    // A probe without an answer for a whole heartbeat counts as lost.
    of.is_asked = false;
  }
}

node_id core::best_successor() const {
  const std::pair<const node_id, progress>* best = nullptr;
  for (auto& each : lead_.followers)
    if (members().is_voter(each.first) &&
        (!best || std::tuple(each.second.match, each.second.contact) >
                      std::tuple(best->second.match, best->second.contact)))
      best = &each;
  return best ? best->first : node_id();
}

status core::transfer_leadership(const node_id& to) {
  if (role_ != role::leader)
    return no_leader();
  auto next = to.empty() ? best_successor() : to;
  if (next == settings_.self || !members().is_voter(next))
    return fail(
        errc::bad_input,
        "failed to transfer leadership: " +
            (next.empty()
                 ? "the cluster has no other voter"
                 : "\"" + next + "\" is not the ID of a voting follower"));
  if (!lead_.successor.empty())
    return fail(errc::conflict,
                "Raft: leadership is being transferred to " + lead_.successor);
  PRAETOR_ASSERT(lead_.followers.count(next) == 1);
  lead_.successor = next;
  lead_.successor_due = *now_ + settings_.election_timeout;
  lead_.successor_told = false;
  return {};
}

void core::tell_successor() {
  if (lead_.successor.empty() || lead_.successor_told)
    return;
  auto found = lead_.followers.find(lead_.successor);
  if (found == lead_.followers.end()) {
    lead_.successor.clear();
    return;
  }
  if (found->second.match < log_.last_index())
    return;
  PRAETOR_ASSERT(found->second.match == log_.last_index());
  lead_.successor_told = true;
  // Voters accept the successor although they hear this leader, and the order
  // may arrive at any time later. A lease could then answer reads that miss the
  // successor's writes, so this term grants none any more.
  lead_.lease_is_void = true;
  send(timeout_now{settings_.self, lead_.successor, state_.current});
}

} // namespace praetor::raft
