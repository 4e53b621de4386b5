// Decides which feature gates are open. Only the servers in Raft count, because
// any holder of the gossip key can claim to be a server.

#include "actors/gossip/member_reconciler.hpp"
#include "actors/gossip/member_tags.hpp"

namespace praetor::actors {
namespace {

bool receives_raft_log(const member_reconciler_state& state,
                       const leadership& raft, const gossip::member& member) {
  auto id = tag(member, "id");
  auto server = raft.servers.find(id);
  return member.name == state.node_name || id == state.being_added ||
         (server != raft.servers.end() && server->second.is_in_raft &&
          (server->second.name.empty() || server->second.name == member.name));
}

} // namespace

void follow_upgrade(member_reconciler_ptr self) {
  auto& state = self->state;
  if (!state.members.contains(state.node_name))
    return; // nor are the others known
  std::map<std::string, gossip::tag_map> servers;
  auto raft = state.readers->raft.current_leadership();
  // A client agent or a new server has only gossip. It must not start the
  // waiting period, which would then apply to the whole cluster.
  const bool knows_raft = state.readers->raft.generation().has_value();
  // A server that failed may come back as it was.
  for (auto& [name, one] : state.server_members)
    if (one.status != gossip::member_status::left &&
        (!knows_raft || receives_raft_log(state, *raft, one)))
      servers[name] = gossip::unpack_tags(one.tags).value_or(gossip::tag_map());
  auto newest = state.readers->state.newest();
  bool has_way_back =
      !newest->autopilot || !newest->autopilot->disable_upgrade_migration;
  auto now = static_cast<std::int64_t>(state.wall_ms() / 1000);
  bool is_upgraded = false;
  for (std::size_t i = 0; i < gossip::features.size(); ++i) {
    const auto& feature = gossip::features[i];
    auto& watch = state.upgrades[i];
    // The cluster's ID has shut 0.6.0 out, so that gate cannot close again.
    const bool is_final =
        static_cast<gossip::feature_id>(i) == gossip::feature_id::release_0_7 &&
        newest->identity;
    if (is_final
            ? watch.end_way_back(now)
            : knows_raft &&
                  watch.observe(use_of(feature, servers, has_way_back), now))
      state.save_since(feature, watch.since());
    // This server's own tag reaches the member list later.
    servers[state.node_name][feature.tag] = gossip::encode_since(watch.since());
    const auto use = use_of(feature, servers, has_way_back);
    is_upgraded |= !use.without.empty() || use.from > gossip::known_ever;
    state.readers->gossip.set_allowed(static_cast<gossip::feature_id>(i),
                                      is_final || use.is_on(now));
  }
  state.readers->gossip.set_is_upgraded(is_upgraded);
}

} // namespace praetor::actors
