#include "protocol/raft/link_meter.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>

namespace praetor::raft {

link_meter::link_meter(const std::vector<node_id>& peers, std::size_t needed,
                       bool is_leader, span election_timeout)
    : needed_(needed), is_leader_(is_leader),
      election_timeout_(election_timeout) {
  for (const auto& peer : peers)
    links_[peer] = {};
  PRAETOR_ASSERT(needed_ > 0);
  PRAETOR_ASSERT(needed_ <= links_.size());
}

void link_meter::set_round_trip(const node_id& peer, span round_trip) {
  links_.at(peer).round_trip = round_trip;
}

// The leader's limit is just below TCP's shortest retransmission timeout. A
// follower's is half of that, so that nearly equal links cause no transfer.
bool link_meter::is_late(const link& peer, instant now) const {
  const auto limit = election_timeout_ * 3 / (is_leader_ ? 4 : 8);
  return peer.waiting_since &&
         now - *peer.waiting_since >= limit + 2 * peer.round_trip;
}

span link_meter::interval_of(const link& peer) const {
  if (peer.waiting_since) // its connection has failed
    return leader_interval;
  if (is_leader_)
    return peer.delays.empty() ? leader_interval : short_interval;
  return peer.prompt_echoes < flawless_pings ? span{} : short_interval;
}

std::vector<node_id> link_meter::take_due(instant now) {
  std::vector<node_id> due;
  for (auto& [id, peer] : links_) {
    while (!peer.delays.empty() && now - peer.delays.front().to > memory())
      peer.delays.pop_front();
    if (peer.is_in_flight ||
        (peer.sent_at && now - *peer.sent_at < interval_of(peer)))
      continue;
    peer.is_in_flight = true;
    peer.sent_at = now;
    peer.waiting_since = peer.waiting_since.value_or(now);
    due.push_back(id);
  }
  return due;
}

void link_meter::on_echo(const node_id& id, instant now) {
  auto& peer = links_.at(id);
  PRAETOR_ASSERT(peer.is_in_flight);
  const auto began = peer.waiting_since.value_or(now);
  if (is_late(peer, now)) {
    peer.delays.push_back({began, now});
    peer.prompt_echoes = 0;
  } else {
    if (peer.prompt_echoes == 0)
      peer.prompt_since = began;
    peer.prompt_echoes = std::min(peer.prompt_echoes + 1, flawless_pings);
  }
  peer.is_in_flight = false;
  peer.waiting_since.reset();
}

void link_meter::on_failure(const node_id& peer) {
  links_.at(peer).is_in_flight = false;
  links_.at(peer).prompt_echoes = 0;
}

void link_meter::excuse(instant now) {
  for (auto& [id, peer] : links_) {
    peer.delays.clear();
    peer.prompt_echoes = 0;
    if (peer.waiting_since)
      peer.waiting_since = now;
  }
}

// The time lost on the worst link of the best quorum.
span link_meter::quorum_delay(period window) const {
  window.from = std::max(window.from, window.to - memory());
  auto overlap = [&](period delay) {
    return std::max(span{}, std::min(delay.to, window.to) -
                                std::max(delay.from, window.from));
  };
  std::vector<span> totals;
  for (const auto& [id, peer] : links_) {
    auto& total = totals.emplace_back();
    for (auto delay : peer.delays)
      total += overlap(delay);
    if (is_late(peer, window.to))
      total += overlap({peer.waiting_since.value_or(window.to), window.to});
  }
  std::ranges::sort(totals);
  return totals[needed_ - 1];
}

bool link_meter::has_delays(instant now) const {
  return quorum_delay({now - memory(), now}) > span{};
}

bool link_meter::was_worse(instant from, instant to) const {
  return quorum_delay({from, to}) >= 3 * election_timeout_;
}

span link_meter::flawless_time(instant now) const {
  std::vector<span> times;
  times.reserve(links_.size());
  for (const auto& [id, peer] : links_)
    times.push_back(peer.prompt_echoes < flawless_pings || is_late(peer, now)
                        ? span{}
                        : std::min(now - peer.prompt_since, memory()));
  std::ranges::sort(times, std::greater());
  return times[needed_ - 1];
}

} // namespace praetor::raft
