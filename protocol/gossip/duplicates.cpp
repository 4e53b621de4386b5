// Rejects the join of a second agent with the identity of a member. That agent
// then knows no server, so it cannot write to the catalog or take part in Raft.

#include "protocol/gossip/duplicates.hpp"

#include "protocol/gossip/codec.hpp"
#include "protocol/gossip/core.hpp"
#include "protocol/gossip/gateway_address.hpp"
#include "protocol/model/query.hpp"

namespace praetor::gossip {
namespace {

constexpr const char* name_in_use_text = "Node name conflict: '";

error name_in_use(const std::string& name, const endpoint& holder,
                  const endpoint& claimant) {
  return fail(errc::conflict, name_in_use_text + name + "' is in use at " +
                                  to_text(holder) + ", so the agent at " +
                                  to_text(claimant) + " cannot join");
}

error identity_in_use(const member& holder, const alive& claimant) {
  if (model::equal_folded(holder.name, claimant.name))
    return name_in_use(holder.name, holder.at, claimant.at);
  return fail(errc::conflict,
              "Member '" + claimant.name + "' at " + to_text(claimant.at) +
                  " has conflicting node ID '" + tag_of(claimant.tags, "id") +
                  "' with member '" + holder.name + "' at " +
                  to_text(holder.at));
}

} // namespace

bool is_name_in_use(std::string_view join_failure) {
  return join_failure.find(name_in_use_text) != std::string_view::npos;
}

bool is_identity_in_use(std::string_view join_failure) {
  return is_name_in_use(join_failure) ||
         join_failure.find("conflicting node ID") != std::string_view::npos;
}

// A list of several members may contain outdated entries, so only entries that
// are newer than ours count there.
const member* core::holder_against(const alive& claimant, bool is_alone) const {
  auto is_rival = [&](const member* known) {
    return known != nullptr && known->at != claimant.at &&
           (is_alone || claimant.incarnation > known->incarnation);
  };
  const auto* named = find(claimant.name);
  if (is_rival(named) && !may_move(*named, claimant))
    return named;
  auto id = tag_of(claimant.tags, "id");
  if (auto owner = ids_.find(id); owner != ids_.end()) {
    const auto* known = find(owner->second);
    if (known != named && is_rival(known) && is_present(*known) &&
        tag_of(known->tags, "id") == id)
      return known;
  }
  // The catalog ignores the letter case of node names.
  if (is_alone)
    for (const auto& [name, known] : members_)
      if (&known != named && model::equal_folded(name, claimant.name) &&
          is_present(known) && is_rival(&known))
        return &known;
  return nullptr;
}

status core::reject_duplicates(const push_pull& theirs) {
  for (const auto& [claimant, state] : theirs.members) {
    const auto* holder =
        state == claim::alive
            ? holder_against(claimant, theirs.members.size() == 1)
            : nullptr;
    if (holder == nullptr)
      continue;
    auto failure = identity_in_use(*holder, claimant);
    const bool is_own = holder->name == name_;
    if (!is_own && holder->name == claimant.name) {
      contest(*holder, claimant, true);
    } else {
      out_.events.emplace_back(conflict{
          .name = holder->name, .ours = holder->at, .theirs = claimant.at});
    }
    // The holder would otherwise never learn of the attempt.
    if (!is_own && is_present(*holder) && open_.size() < exchanges_max / 2)
      open(open_exchange::purpose::sync, route_to(self(), *holder),
           encode_stream(refusal{failure.text}), settings_.stream_timeout);
    return failure;
  }
  return {};
}

// A duplicate stays out by itself, even where the other side would accept it.
status core::check_own_name(const push_pull& theirs) {
  if (members_.size() > 1)
    return {};
  for (const auto& [other, state] : theirs.members) {
    if (!model::equal_folded(other.name, name_) || other.at == self().at)
      continue;
    const bool has_our_id =
        tag_of(other.tags, "id") == tag_of(self().tags, "id");
    if (state == claim::alive || state == claim::leaving ||
        (state == claim::suspect && !has_our_id))
      return name_in_use(other.name, other.at, self().at);
    // This completes a rejected join, which delivers no earlier events either.
    events_.ignore_before(theirs.event_time);
  }
  return {};
}

void core::report_rejection(const std::string& prefix,
                            const std::string& failure) {
  if (is_identity_in_use(failure))
    report(note::level::error, prefix + failure + ". " + duplicate_remedy);
  else
    report(note::level::warning, prefix + failure);
}

} // namespace praetor::gossip
