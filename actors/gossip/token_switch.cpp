// Follows the members' tags to find out whether client agents must send tokens.
// The rules are in protocol/gossip/agent_tokens.hpp.

#include "actors/base/log_line.hpp"
#include "actors/gossip/member_reconciler.hpp"
#include "actors/gossip/member_tags.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

using gossip::token_mode;

// A failed member may come back with the release that it ran.
bool all_members_send(const member_reconciler_state& state) {
  bool awaits_rejoin = !state.remembered.empty() && state.members.size() < 2 &&
                       state.time->now() < state.members_due;
  if (awaits_rejoin || !state.unlisted.empty())
    return false;
  return std::ranges::none_of(state.members, [](auto& entry) {
    return entry.second.status != gossip::member_status::left &&
           token_mode_of(entry.second) == token_mode::unsupported;
  });
}

gossip::token_census take_census(const member_reconciler_state& state) {
  gossip::token_census census;
  auto leadership = state.readers->raft.current_leadership();
  if (!leadership->leader_known || leadership->peer_addresses.empty())
    return census;
  std::set<std::string> unmatched(leadership->peer_addresses.begin(),
                                  leadership->peer_addresses.end());
  unmatched.insert(leadership->leader_address);
  for (auto& [name, member] : state.server_members)
    if (member.status != gossip::member_status::left &&
        unmatched.erase(record_of(member).address) > 0)
      census.raft_servers.push_back(token_mode_of(member));
  census.has_all_servers = unmatched.empty();
  census.all_members_send =
      state.leads && census.has_all_servers && all_members_send(state);
  return census;
}

void follow_servers(member_reconciler_state& state) {
  std::vector<token_mode> modes;
  bool has_acls = false;
  for (auto& [name, member] : state.server_members) {
    if (member.status == gossip::member_status::left)
      continue;
    modes.push_back(token_mode_of(member));
    has_acls = has_acls || tag(member, "acls") == "1";
  }
  state.readers->gossip.set_enforces_agent_tokens(
      has_acls && gossip::requires_tokens(modes));
}

} // namespace

void follow_token_mode(member_reconciler_state& state) {
  if (!state.raft)
    return follow_servers(state);
  auto before = state.agent_tokens;
  if (before != token_mode::required)
    state.agent_tokens = next_token_mode(before, take_census(state));
  state.readers->gossip.set_enforces_agent_tokens(
      state.has_acls && state.agent_tokens != token_mode::optional);
  if (state.agent_tokens == before)
    return;
  if (auto ok = state.save_agent_tokens(state.agent_tokens); !ok)
    log::error("agent.server: failed to save the agent token mode \"{}\": {}",
               to_text(state.agent_tokens), ok.failure().text);
  if (before == token_mode::optional)
    log::info("agent.server: all members are upgraded; requests from agents "
              "without an ACL token now use the anonymous token");
}

} // namespace praetor::actors
