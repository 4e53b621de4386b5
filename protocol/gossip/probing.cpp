// Failure detection (SWIM, section 3.1): a ping, then pings through other
// members. Like memberlist, we also open a stream to the target, for networks
// that lose only datagrams. The worse our own health, the longer a probe waits
// (Lifeguard, section 4.1).

#include "protocol/gossip/codec.hpp"
#include "protocol/gossip/core.hpp"
#include "protocol/gossip/gateway_address.hpp"

#include <algorithm>

namespace praetor::gossip {
namespace {

// An answer is late after this many usual round trips, but not before
// `late_least`, because the target may be busy. We then ask other members to
// ping it. That costs a few packets and accuses nobody: the probe still ends at
// the same time.
constexpr int late_round_trips = 10;
constexpr span late_least = std::chrono::milliseconds(100);

// The usual round trip to the target; for a member that was never probed, the
// longest one that we know.
std::optional<span> usual_answer(const coordinate& own,
                                 const std::map<std::string, coordinate>& known,
                                 const std::string& target) {
  if (auto place = known.find(target); place != known.end())
    return distance(own, place->second);
  std::optional<span> farthest;
  for (auto& [name, place] : known)
    farthest = std::max(farthest.value_or(span{}), distance(own, place));
  return farthest;
}

bool may_probe_for_us(const core& pool, const member& one) {
  return is_present(one) && !pool.is_suspect(one.name);
}

} // namespace

void core::tick_probe() {
  if (probe_ && !probe_->indirect && now_ >= probe_->direct_until)
    probe_indirectly();
  if (probe_ && now_ >= probe_->until)
    fail_probe();
  if (!probe_ && now_ >= next_probe_)
    probe_next();
}

instant core::probing_deadline() const {
  // The next probe waits for this one, which may outlast the probe interval.
  auto next = next_probe_;
  if (probe_)
    next = probe_->indirect ? probe_->until
                            : std::min(probe_->direct_until, probe_->until);
  for (auto& [number, one] : relays_)
    next = std::min(next, one.nacked ? one.until : one.nack_at);
  return next;
}

// Probes all members in turn, in a new random order each round. This bounds the
// time until a given member is probed (SWIM, section 4.3).
void core::probe_next() {
  next_probe_ = now_ + settings_.probe_interval;
  if (farewell_ >= farewell::said)
    return;
  for (std::size_t i = 0; i < ring_.size() + 1; ++i) {
    if (next_in_ring_ >= ring_.size()) {
      next_in_ring_ = 0;
      chance_.shuffle(ring_);
    }
    if (ring_.empty())
      return;
    auto& one = members_.at(ring_[next_in_ring_++]);
    if (is_present(one))
      return start_probe(one);
  }
}

void core::start_probe(const member& target) {
  PRAETOR_ASSERT(!probe_);
  PRAETOR_ASSERT(target.name != name_);
  probe begun;
  begun.number = next_number_++;
  begun.target = target.name;
  begun.sent = now_;
  // A quarter of the interval is left for indirect probes, however long
  // `probe_timeout` is.
  auto patience =
      std::min(settings_.probe_timeout, settings_.probe_interval * 3 / 4);
  if (auto usual = usual_answer(places_.own(), places_of_, target.name))
    patience =
        std::min(patience, std::max(*usual * late_round_trips, late_least));
  // An indirect probe may cross the distance twice.
  auto round_trip =
      std::min(distant_.round_trip(target.name), settings_.probe_interval);
  begun.direct_until = now_ + std::max(patience, round_trip * 3 / 2);
  begun.until = now_ + std::max(awareness_scaled(settings_.probe_interval),
                                round_trip * 4);
  PRAETOR_ASSERT(begun.direct_until < begun.until);
  probe_ = std::move(begun);
  ++counters_.probes;
  counters_.probes_degraded += awareness_ > 0 ? 1 : 0;
  auto packet = encode(ping{probe_->number, target.name});
  // The suspect hears at once what it has to refute (Lifeguard's buddy system,
  // section 4.3).
  if (settings_.buddy && is_suspect(target.name))
    packet += encode(suspect{target.incarnation, target.name, name_, false});
  send(target, packet);
}

void core::probe_indirectly() {
  auto& one = *probe_;
  PRAETOR_ASSERT(!one.indirect);
  one.indirect = true;
  auto known = members_.find(one.target);
  if (known == members_.end())
    return;
  auto at = known->second.at;
  for (auto& helper :
       pick(settings_.indirect_probes, one.target, may_probe_for_us)) {
    send(members_.at(helper), encode(ping_request{one.number, one.target, at}));
    ++one.asked;
  }
  if (open_.size() < exchanges_max)
    one.by_stream =
        open(open_exchange::purpose::ping, route_to(own(), known->second),
             encode_stream(ping{one.number, one.target}),
             std::max(one.until - now_, settings_.probe_timeout));
}

void core::end_probe(bool answered) {
  PRAETOR_ASSERT(probe_);
  if (answered) {
    be_aware(-1);
    ++counters_.probes_answered;
    // In the WAN pool, a local server says nothing about the path to others.
    if (const auto* target = find(probe_->target);
        counters_.tcp_only_streak > 0 && target != nullptr &&
        (!settings_.admit.servers_only ||
         tag_of(target->tags, "dc") != tag_of(own().tags, "dc")))
      counters_.tcp_only_streak = 0;
    if (auto rival = contests_.find(probe_->target);
        rival != contests_.end() && probe_->sent > rival->second.first)
      rival->second.has_holder_responded = true;
    counters_.last_round_trip = now_ - probe_->sent;
  }
  probe_.reset();
}

void core::fail_probe() {
  PRAETOR_ASSERT(probe_);
  auto over = std::move(*probe_);
  probe_.reset();
  auto found = members_.find(over.target);
  if (found == members_.end() || !is_present(found->second))
    return;
  ++counters_.probes_failed;
  if (!over.refused) // a stopped agent says nothing about the network
    probe_result_ = probe_result{over.target, {}};
  // Every healthy helper answers, with a nack if the target is silent. Missing
  // answers mean that we are the slow one. A refused connection is an answer,
  // not silence.
  if (!over.refused)
    be_aware(over.asked > 0 ? over.asked - over.nacks : 1);
  if (over.reached_by_stream) {
    ++counters_.tcp_only_streak;
    report(note::level::warning,
           "memberlist: Was able to connect to " + over.target +
               " but other probes failed, network may be misconfigured");
    return;
  }
  report(note::level::info, "memberlist: Suspect " + over.target +
                                " has failed, no acks received");
  on(suspect{found->second.incarnation, over.target, name_, over.refused},
     endpoint{});
}

void core::on_ping_answer(ticket which, const exchange_answer& answer) {
  if (!probe_ || probe_->by_stream != which)
    return;
  if (auto* failure = std::get_if<exchange_failure>(&answer)) {
    if (!failure->refused)
      return;
    // Nothing listens there, so the target has probably crashed. But if helpers
    // were asked, wait a little for their acks: a firewall may block only
    // streams.
    probe_->refused = true;
    auto patience = probe_->asked > 0 ? settings_.probe_timeout / 2 : span{};
    probe_->until = std::min(probe_->until, now_ + patience);
    return;
  }
  auto heard = decode_stream(std::get<std::string>(answer));
  if (!heard)
    return;
  auto* found = std::get_if<ack>(&*heard);
  if (found && found->number == probe_->number)
    probe_->reached_by_stream = true;
}

// -- pings for other members --------------------------------------------------

void core::tick_relays() {
  for (auto at = relays_.begin(); at != relays_.end();) {
    auto& one = at->second;
    if (!one.nacked && now_ >= one.nack_at) {
      one.nacked = true;
      send(one.whom, nack{one.number});
    }
    at = now_ >= one.until ? relays_.erase(at) : std::next(at);
  }
}

void core::on(const ping_request& heard, const endpoint& from) {
  if (relays_.size() >= relays_max)
    return;
  auto number = next_number_++;
  relay begun;
  begun.whom = from;
  begun.number = heard.number;
  begun.nack_at = now_ + settings_.probe_timeout;
  begun.until = begun.nack_at + settings_.probe_interval;
  relays_.insert_or_assign(number, std::move(begun));
  auto target = members_.find(heard.target);
  const auto relayed = encode(ping{number, heard.target});
  if (target != members_.end() && target->second.at == heard.at)
    send(target->second, relayed);
  else // without rumours, since the address may be outside the pool
    out_.packets.push_back({heard.at, new_packet() + relayed});
}

// -- answers ------------------------------------------------------------------

void core::on(const ping& heard, const endpoint& from) {
  if (heard.target != name_) {
    report(note::level::warning, "memberlist: Got ping for unexpected node '" +
                                     heard.target + "' from " + to_text(from));
    return;
  }
  send(from, ack{heard.number, places_.own()});
}

void core::on(const ack& heard, const endpoint&) {
  if (auto found = relays_.find(heard.number); found != relays_.end()) {
    auto done = std::move(found->second);
    relays_.erase(found);
    return send(done.whom, ack{done.number, std::nullopt});
  }
  if (!probe_ || probe_->number != heard.number)
    return;
  if (heard.place && members_.contains(probe_->target)) // not relayed
    distant_.on_ack(probe_->target, now_ - probe_->sent);
  // The time of an indirect answer does not measure the distance.
  if (!probe_->indirect && heard.place && members_.count(probe_->target)) {
    auto round_trip = now_ - probe_->sent;
    if (places_.update(probe_->target, *heard.place, round_trip, chance_))
      places_of_.insert_or_assign(probe_->target, *heard.place);
  }
  probe_result_ = probe_result{probe_->target,
                               heard.place ? std::optional(now_ - probe_->sent)
                                           : std::nullopt};
  end_probe(true);
}

void core::on(const nack& heard, const endpoint&) {
  if (probe_ && probe_->number == heard.number && probe_->nacks < probe_->asked)
    ++probe_->nacks;
}

// A ping over a stream has no node ID, so a namesake would answer it.
void core::on(const wrong_recipient& heard, const endpoint&) {
  if (!probe_ || probe_->number != heard.number)
    return;
  probe_->refused = true;
  probe_->reached_by_stream = false;
  fail_probe();
}

} // namespace praetor::gossip
