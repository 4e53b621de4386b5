#include "protocol/gossip/member_incidents.hpp"

#include <algorithm>

namespace praetor::gossip {

void member_incidents::on_event(const event& event, instant now) {
  if (const auto* update = std::get_if<member_change>(&event))
    on_member_change(*update, now);
  if (const auto* claim = std::get_if<conflict>(&event);
      claim != nullptr && claim->id.empty())
    note_conflict(*claim, now, false);
  // An agent that finds its name in use when it joins may see its own former
  // address. If the conflict is real, the other members report it.
  if (const auto* join = std::get_if<join_ended>(&event);
      join != nullptr && join->failure.empty())
    for (auto& known : conflicts_)
      known.is_outdated |= known.claim.about_us;
}

void member_incidents::on_member_change(const member_change& update,
                                        instant now) {
  const auto& member = update.who;
  if (update.what == change::failed && tag_of(member.tags, "role") == "consul")
    failed_servers_.insert(member.name);
  if (update.what == change::left && failed_servers_.erase(member.name) > 0)
    lost_.insert(member.name);
  if (update.what == change::joined || update.what == change::reaped) {
    failed_servers_.erase(member.name);
    lost_.erase(member.name);
  }
  if (update.what == change::reaped)
    addresses_.erase(member.name);
  if (update.what != change::joined && update.what != change::updated)
    return;
  // The claimant has obtained the name, or has joined with another one.
  std::erase_if(conflicts_, [&](const recent_conflict& known) {
    return known.claim.theirs == member.at;
  });
  auto former = std::exchange(addresses_[member.name], member.at);
  if (former != endpoint() && former != member.at)
    note_conflict({member.name, member.at, former}, now, true);
}

void member_incidents::note_conflict(const conflict& claim, instant now,
                                     bool is_outdated) {
  std::erase_if(conflicts_, [&](const recent_conflict& known) {
    return now - known.last_seen >= conflict_lifetime;
  });
  auto found = std::ranges::find_if(conflicts_, [&](const auto& known) {
    return known.claim.name == claim.name && known.claim.theirs == claim.theirs;
  });
  // An outdated claim is not renewed. If it outlasts its lifetime, it is real.
  if (found != conflicts_.end() && !found->is_outdated)
    *found = {claim, now, is_outdated};
  if (found != conflicts_.end())
    return;
  if (conflicts_.size() == conflicts_max)
    conflicts_.erase(conflicts_.begin());
  conflicts_.push_back({claim, now, is_outdated});
}

std::vector<conflict> member_incidents::name_conflicts(instant now) const {
  std::vector<conflict> current;
  for (const auto& known : conflicts_) {
    if (!known.is_outdated && now - known.last_seen < conflict_lifetime)
      current.push_back(known.claim);
  }
  return current;
}

} // namespace praetor::gossip
