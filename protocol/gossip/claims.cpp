// Claims about members, and which claim overrides which (SWIM, section 4.2):
// the higher incarnation wins; at the same incarnation `suspect` overrides
// `alive`, and `dead` overrides both. Only the member itself raises its
// incarnation, which is how it refutes a suspicion.

#include "protocol/gossip/codec.hpp"
#include "protocol/gossip/core.hpp"
#include "protocol/gossip/gateway_address.hpp"

#include <algorithm>

namespace praetor::gossip {
namespace {

// Some member suspects a silent address within this many probe intervals.
constexpr int silent_intervals_max = 10;

// That a member has left frees its name for another address. Members who have
// not heard it refuse the new owner, whose claim must therefore not take the
// place of this rumour.
std::string leave_subject(const std::string& name) {
  return name + std::string(1, '\0');
}

// Members that have missed a move still gossip the former address.
bool is_from_earlier_run(const alive& heard, const member& known) {
  auto id = tag_of(heard.tags, "id");
  return !id.empty() && id == tag_of(known.tags, "id") &&
         heard.incarnation < known.incarnation;
}

} // namespace

// -- alive --------------------------------------------------------------------

void core::on(const alive& heard, const endpoint&) {
  auto found = members_.find(heard.name);
  if (found == members_.end())
    return meet(heard);
  auto& known = found->second;
  if (heard.name == name_) {
    if (heard.at != known.at) {
      report(note::level::error, "serf: Node name conflicts with another node "
                                 "at " +
                                     to_text(heard.at) +
                                     ". Names must be unique!");
      if (!is_from_earlier_run(heard, known))
        out_.events.push_back(
            conflict{name_, known.at, heard.at, {}, {}, true});
      return;
    }
    // The claim is from an earlier run of this node, or forged.
    bool same =
        heard.incarnation == known.incarnation && heard.tags == known.tags;
    if (heard.incarnation >= known.incarnation && !same)
      refute(heard.incarnation, "an alive message for '" + name_ + "'");
    return;
  }
  bool moves = heard.at != known.at;
  if (moves && !may_move(known, heard))
    return contest(known, heard);
  if (moves && !is_let_in(heard))
    return;
  if (heard.incarnation > known.incarnation || moves)
    renew(known, heard);
}

bool core::is_let_in(const alive& heard) {
  auto& rule = settings_.admit.lets_in;
  if (!rule || (*rule)(heard.at.host))
    return true;
  // Other members repeat the claim again and again: log each host once.
  if (turned_away_.size() >= turned_away_max)
    turned_away_.clear();
  if (turned_away_.insert(heard.at.host).second)
    report(note::level::warning, "memberlist: Rejected node " + heard.name +
                                     " (" + heard.at.host +
                                     "): not in an allowed network");
  return false;
}

void core::meet(const alive& heard) {
  if (!is_let_in(heard))
    return;
  if (members_.size() >= members_max) {
    report(note::level::warning,
           "memberlist: Rejected node " + heard.name +
               ": the gossip pool has reached its limit of " +
               std::to_string(members_max) + " members");
    return;
  }
  member met{heard.name, heard.at, heard.tags, heard.incarnation, {}, now_};
  auto& kept = members_.emplace(heard.name, std::move(met)).first->second;
  ++present_;
  // The new member gets a random place in this round of probes, so that members
  // who join together are not probed one after the other.
  ring_.push_back(heard.name);
  std::swap(ring_.back(), ring_[chance_.below(ring_.size())]);
  report(change::joined, kept);
  look_for_id_conflict(kept);
  ++counters_.alive_claims;
  spread(heard.name, heard);
  PRAETOR_ASSERT(members_.size() == ring_.size() + 1);
}

// A name moves to another address only if its member has left, has been failed
// for `dead_reclaim`, or does not answer and the claim is its own: a later run
// with the same node id.
bool core::may_move(const member& known, const alive& heard) const {
  // A claimant that ran at the same time as the member is a copy, which must
  // not take over because of a lost probe or a restart. Of several copies, only
  // the latest is recorded.
  if (auto found = contests_.find(known.name); found != contests_.end()) {
    auto& rival = found->second;
    if (rival.was_rejected &&
        (rival.claim.at == heard.at ||
         heard.incarnation < rival.claim.incarnation) &&
        (rival.has_holder_responded ||
         now_ - rival.first > silent_intervals_max * settings_.probe_interval))
      return !is_present(known) && now_ - known.since >= settings_.dead_reclaim;
  }
  if (known.status == member_status::left)
    return true;
  bool is_failed = known.status == member_status::failed;
  if (is_failed && now_ - known.since >= settings_.dead_reclaim)
    return true;
  auto id = tag_of(heard.tags, "id");
  return (is_failed || is_suspect(known.name)) && !id.empty() &&
         id == tag_of(known.tags, "id") &&
         heard.incarnation > known.incarnation;
}

// The claimant may have no reason to repeat its claim when the name is free, so
// the newest claim is kept for a while.
void core::contest(const member& known, const alive& heard, bool is_rejected) {
  auto& kept = contests_[known.name];
  if (kept.claim.name.empty() || heard.incarnation >= kept.claim.incarnation) {
    if (kept.claim.at != heard.at)
      kept = {.first = now_};
    kept.claim = heard;
    kept.since = now_;
    kept.was_rejected |= is_rejected;
  }
  report(note::level::warning, "serf: Name conflict for '" + known.name +
                                   "' both " + to_text(known.at) + " and " +
                                   to_text(heard.at) + " are claiming");
  if (is_rejected || !is_from_earlier_run(heard, known))
    out_.events.push_back(
        conflict{known.name, known.at, heard.at, {}, {}, false});
}

void core::settle_contests() {
  std::vector<alive> won;
  std::erase_if(contests_, [&](auto& each) {
    auto& [name, one] = each;
    auto& known = members_.at(name);
    if (known.at == one.claim.at || now_ - one.since > settings_.contest_max)
      return true;
    if (!may_move(known, one.claim))
      return false;
    // A rejected agent may have stopped since, and it knows no members.
    if (!one.was_rejected)
      won.push_back(one.claim);
    else if (open_.size() < exchanges_max && is_let_in(one.claim))
      open(open_exchange::purpose::sync,
           route_to(self(), {name, one.claim.at, one.claim.tags}),
           encode_stream(own_state(true)), settings_.stream_timeout);
    return true;
  });
  for (auto& one : won)
    on(one, endpoint{});
}

void core::renew(member& known, const alive& heard) {
  PRAETOR_ASSERT(known.name != name_);
  suspicions_.end(known.name);
  ++counters_.alive_claims;
  bool updated = known.tags != heard.tags || known.at != heard.at;
  bool returned = !is_present(known);
  known.incarnation = heard.incarnation;
  known.at = heard.at;
  known.tags = heard.tags;
  set_status(known, member_status::alive);
  if (returned || updated) {
    report(returned ? change::joined : change::updated, known);
    look_for_id_conflict(known);
  }
  spread(known.name, heard);
}

void core::look_for_id_conflict(const member& who) {
  auto id = tag_of(who.tags, "id");
  if (id.empty())
    return;
  auto other = id == tag_of(own().tags, "id") ? name_ : ids_[id];
  auto* holder = other == who.name ? nullptr : find(other);
  if (!holder || !is_present(*holder) || tag_of(holder->tags, "id") != id) {
    ids_[id] = who.name;
    return;
  }
  report(note::level::error, "serf: Member '" + who.name +
                                 "' has conflicting node ID '" + id +
                                 "' with member '" + other + "'");
  out_.events.push_back(
      conflict{who.name, holder->at, who.at, id, other, other == name_});
}

// -- suspect ------------------------------------------------------------------

void core::on(const suspect& heard, const endpoint&) {
  auto found = members_.find(heard.name);
  if (found == members_.end() || heard.incarnation < found->second.incarnation)
    return;
  if (heard.name == name_) {
    if (farewell_ == farewell::none)
      refute(heard.incarnation, "a suspect message (from: " + heard.from + ")");
    return;
  }
  auto& known = found->second;
  if (suspicions_.has(heard.name)) {
    known.incarnation = heard.incarnation;
    if (suspicions_.confirm(heard.name, heard.from, heard.refused))
      spread(heard.name, heard);
    return;
  }
  if (!is_present(known))
    return;
  known.incarnation = heard.incarnation;
  begin_suspicion(known, heard);
  spread(heard.name, heard);
}

void core::begin_suspicion(const member& known, const suspect& heard) {
  ++counters_.suspect_claims;
  suspicion_rules rules;
  auto wanted = settings_.suspicion_mult - 2;
  // Without the suspect and the accuser there are too few members to confirm,
  // so waiting for confirmations would only delay the failure.
  if (static_cast<int>(present_) - 2 < wanted)
    wanted = 0;
  rules.confirmations = std::max(wanted, 0);
  rules.least = suspicion_timeout(settings_.suspicion_mult, present_,
                                  settings_.probe_interval);
  rules.most = rules.least * settings_.suspicion_max_mult;
  rules.refused = rules.least / settings_.refused_divisor;
  suspicions_.begin(known.name,
                    suspicion(heard.from, heard.refused, rules, now_));
}

void core::tick_suspicions() {
  std::vector<dead> over;
  for (auto& name : suspicions_.due(now_)) {
    auto confirmations = suspicions_.find(name)->confirmations();
    report(note::level::info, "memberlist: Marking " + name +
                                  " as failed, suspect timeout reached (" +
                                  std::to_string(confirmations) +
                                  " peer confirmations)");
    over.push_back({members_.at(name).incarnation, name, name_});
  }
  for (auto& one : over)
    on(one, endpoint{});
}

void core::refute(std::uint64_t accused, const std::string& why) {
  auto& self = own();
  PRAETOR_ASSERT(accused >= self.incarnation);
  self.incarnation = std::min(accused + 1, incarnation_max);
  be_aware(1);
  ++counters_.refutations;
  report(note::level::warning, "memberlist: Refuting " + why);
  announce();
}

void core::announce() {
  auto& self = own();
  spread(name_, alive{self.incarnation, name_, self.at, self.tags});
}

// -- dead and left ------------------------------------------------------------

// The claim of a failure does not say how quickly it was concluded.
span core::remaining_suspicion(const std::string& name) const {
  const auto* doubt = suspicions_.find(name);
  if (doubt == nullptr)
    return suspicion_timeout(settings_.suspicion_mult, present_,
                             settings_.probe_interval);
  // A refusal also ends the probe, which otherwise takes its whole interval.
  const auto probe = doubt->is_refused() ? settings_.probe_interval : span{};
  return std::max(doubt->ordinary_deadline() + probe - now_, span{});
}

void core::on(const dead& heard, const endpoint&) {
  auto found = members_.find(heard.name);
  if (found == members_.end() || heard.incarnation < found->second.incarnation)
    return;
  auto& known = found->second;
  if (heard.name == name_) {
    if (farewell_ == farewell::none)
      refute(heard.incarnation, "a dead message (from: " + heard.from + ")");
    return;
  }
  // A member that announces its own leave corrects a failure that we concluded
  // from its silence, even if the announcement comes late.
  bool said_so = heard.from == heard.name;
  if (!is_present(known) && !(said_so && known.status == member_status::failed))
    return;
  known.incarnation = heard.incarnation;
  const auto unconfirmed_for = remaining_suspicion(heard.name);
  suspicions_.end(heard.name);
  ++counters_.dead_claims;
  bool left = said_so || known.status == member_status::leaving;
  set_status(known, left ? member_status::left : member_status::failed);
  if (left)
    report(change::left, known);
  else
    out_.events.emplace_back(
        member_change{change::failed, known, unconfirmed_for});
  spread(left ? leave_subject(heard.name) : heard.name, heard);
}

void core::on(const leave_intent& heard, const endpoint&) {
  auto found = members_.find(heard.name);
  if (found == members_.end() || heard.incarnation < found->second.incarnation)
    return;
  auto& known = found->second;
  if (heard.name == name_) {
    if (farewell_ == farewell::none)
      refute(heard.incarnation, "a leave message (from: " + heard.from + ")");
    return;
  }
  // A forced leave states that the member will not restart.
  if (auto rival = contests_.find(heard.name); rival != contests_.end() &&
                                               heard.from != heard.name &&
                                               !is_present(known)) {
    rival->second.first = now_;
    rival->second.has_holder_responded = false;
  }
  bool prunes = heard.prune && !is_present(known);
  if (!prunes && known.status != member_status::alive &&
      known.status != member_status::failed)
    return;
  known.incarnation = heard.incarnation;
  if (known.status == member_status::alive) {
    set_status(known, member_status::leaving);
    report(change::leaving, known);
  } else if (known.status == member_status::failed) {
    set_status(known, member_status::left);
    report(change::left, known);
  }
  spread(leave_subject(heard.name), heard);
  if (prunes)
    forget(std::string(heard.name), true);
}

void core::set_status(member& who, member_status status) {
  if (who.status == status)
    return;
  auto was_present = is_present(who);
  who.status = status;
  who.since = now_;
  if (was_present && !is_present(who))
    --present_;
  else if (!was_present && is_present(who))
    ++present_;
  PRAETOR_ASSERT(present_ <= members_.size());
}

void core::forget(const std::string& name, bool reported) {
  PRAETOR_ASSERT(name != name_);
  auto found = members_.find(name);
  PRAETOR_ASSERT(found != members_.end());
  PRAETOR_ASSERT(!is_present(found->second));
  if (reported)
    report(change::reaped, found->second);
  auto id = ids_.find(tag_of(found->second.tags, "id"));
  if (id != ids_.end() && id->second == name)
    ids_.erase(id);
  members_.erase(found);
  contests_.erase(name);
  suspicions_.end(name);
  places_.forget(name);
  places_of_.erase(name);
  distant_.forget(name);
  std::erase(ring_, name);
}

// -- events -------------------------------------------------------------------

void core::on(const user_event& heard, const endpoint&) {
  if (!events_.accept(heard))
    return;
  out_.events.push_back(heard);
  // The subject is the encoded event itself, so events never replace each
  // other.
  spread(encode(heard), heard);
}

status core::fire_event(std::string name, std::string payload, instant now) {
  enter(now);
  if (name.size() + payload.size() > settings_.event_bytes_max)
    return fail(errc::too_large, "user event exceeds configured limit of " +
                                     std::to_string(settings_.event_bytes_max) +
                                     " bytes before encoding");
  auto fired = events_.fire(std::move(name), std::move(payload));
  out_.events.push_back(fired);
  spread(encode(fired), fired);
  promise();
  return {};
}

} // namespace praetor::gossip
