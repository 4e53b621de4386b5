#include "actors/gossip/server_roles.hpp"

#include "actors/gossip/member_tags.hpp"
#include "actors/messages/shared_state.hpp"

#include <algorithm>

namespace praetor::actors {

bool server_roles::is_accepted(const gossip::member& member) const {
  if (!confirms_ || !is_server(member))
    return true;
  auto known = confirmed_.find(member.name);
  return known != confirmed_.end() && known->second.at == member.at &&
         tag(known->second, "id") == tag(member, "id");
}

void server_roles::observe(const gossip::member_change& change) {
  const auto& member = change.who;
  claimants_.erase(member.name);
  if (change.what == gossip::change::reaped)
    confirmed_.erase(member.name);
  else if (!is_accepted(member))
    (confirms_(member) ? confirmed_ : claimants_)[member.name] = member;
}

std::vector<gossip::member> server_roles::review() {
  std::vector<gossip::member> servers;
  for (const auto& [name, member] : claimants_)
    if (confirms_(member))
      servers.push_back(member);
  for (const auto& server : servers) {
    claimants_.erase(server.name);
    confirmed_[server.name] = server;
  }
  return servers;
}

void server_roles::correct(gossip::member& member) const {
  if (!is_accepted(member))
    member.tags = gossip::pack_tags(gossip::merge_tags(
        member.tags, {{"role", "node"}, {unconfirmed_server_tag, "1"}}));
}

bool is_connected_server(const shared_state& node,
                         const gossip::member& member) {
  auto raft = node.raft.current_leadership();
  auto record = record_of(member);
  auto known = raft->servers.find(record.id);
  if (known == raft->servers.end())
    return false;
  if (!known->second.address.empty())
    return known->second.name == member.name &&
           known->second.address == record.address;
  // It is in Raft, and has not connected since this server started.
  auto stored = node.state.newest().shared()->catalog.node(member.name);
  return stored && stored->id == record.id && stored->address == member.at.host;
}

bool is_listed_server(const shared_state& node, const gossip::member& member) {
  return std::ranges::count(*node.enrollment.servers.load(),
                            record_of(member).lan_address) > 0;
}

} // namespace praetor::actors
