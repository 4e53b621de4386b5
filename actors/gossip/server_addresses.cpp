// Tells the node's other actors which servers are in the gossip pool.

#include "actors/gossip/member_reconciler.hpp"
#include "actors/gossip/member_tags.hpp"

namespace praetor::actors {
namespace {

server_list present_servers(const member_reconciler_state& state) {
  std::map<node_id, server_record> by_id;
  server_list usable;
  for (const auto* members : {&state.server_members, &state.claimants})
    for (const auto& [name, server] : *members) {
      if (!gossip::is_present(server))
        continue;
      // The bootstrapper connects to the claimants, which confirms real
      // servers.
      if (state.joins || members != &state.claimants)
        by_id.emplace(tag(server, "id"), record_of(server));
      else
        usable.unconfirmed_keys.push_back(record_of(server).generation_key);
    }
  for (auto& [id, record] : by_id)
    usable.servers.push_back(std::move(record));
  return usable;
}

} // namespace

void tell_servers(member_reconciler_ptr self) {
  auto& state = self->state;
  auto now = present_servers(state);
  if (now == state.servers)
    return;
  state.servers = now;
  // Before anybody sends a new server what it may not know.
  follow_upgrade(self);
  if (state.joins)
    self->send(state.joins, at::update::value, std::move(now));
  else if (state.certificates)
    self->send(state.certificates, at::update::value, std::move(now));
  else if (!state.raft)
    self->send(state.cluster, at::update::value, std::move(now));
}

} // namespace praetor::actors
