// What gossip tells autopilot about the servers.

#include "actors/gossip/member_reconciler.hpp"
#include "actors/gossip/member_tags.hpp"

namespace praetor::actors {

std::vector<raft::seen_server>
seen_servers(const member_reconciler_state& state,
             const storage::catalog_table& catalog) {
  std::vector<raft::seen_server> found;
  for (auto& [name, one] : state.server_members) {
    raft::seen_server seen;
    seen.id = tag(one, "id");
    seen.name = name;
    seen.stays_out = storage::is_removed(catalog, name, seen.id);
    seen.has_sessions = catalog.has_more_sessions(name, 0);
    seen.never_votes = tag(one, "nonvoter") == "1";
    if (one.status == gossip::member_status::failed)
      seen.state = raft::seen_server::presence::failed;
    else if (one.status == gossip::member_status::left)
      seen.state = raft::seen_server::presence::left;
    found.push_back(std::move(seen));
  }
  for (const auto& [id, name] : state.pruned_servers)
    found.push_back(
        {.id = id, .state = raft::seen_server::presence::left, .name = name});
  return found;
}

// Followers do this too, because the next leader may have to remove the server.
void review_pruned_servers(member_reconciler_state& state) {
  const auto cluster = state.readers->raft.current_leadership();
  std::erase_if(state.pruned_servers, [&](const auto& pruned) {
    auto server = cluster->servers.find(pruned.first);
    return server == cluster->servers.end() || !server->second.is_in_raft;
  });
}

void note_pruned_server(member_reconciler_state& state,
                        const gossip::member_change& change) {
  const auto& member = change.who;
  state.pruned_servers.erase(tag(member, "id"));
  if (state.raft && change.what == gossip::change::reaped &&
      member.status == gossip::member_status::left &&
      is_server_of(member, state.datacenter))
    state.pruned_servers[tag(member, "id")] = member.name;
}

} // namespace praetor::actors
