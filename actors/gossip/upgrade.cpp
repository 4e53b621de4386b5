// Decides which feature gates are open.

#include "actors/gossip/member_reconciler.hpp"

namespace praetor::actors {

void follow_upgrade(member_reconciler_ptr self) {
  auto& state = self->state;
  if (!state.members.contains(state.node_name))
    return; // nor are the others known
  std::map<std::string, gossip::tag_map> servers;
  // A server that failed may come back as it was.
  for (auto& [name, one] : state.server_members)
    if (one.status != gossip::member_status::left)
      servers[name] = gossip::unpack_tags(one.tags).value_or(gossip::tag_map());
  auto newest = state.readers->state.newest();
  bool has_way_back =
      !newest->autopilot || !newest->autopilot->disable_upgrade_migration;
  auto now = static_cast<std::int64_t>(state.wall_ms() / 1000);
  for (std::size_t i = 0; i < gossip::features.size(); ++i) {
    const auto& feature = gossip::features[i];
    auto& watch = state.upgrades[i];
    if (watch.observe(use_of(feature, servers, has_way_back), now))
      state.save_since(feature, watch.since());
    // This server's own tag reaches the member list later.
    servers[state.node_name][feature.tag] = gossip::encode_since(watch.since());
    state.readers->gossip.set_allowed(
        static_cast<gossip::feature_id>(i),
        use_of(feature, servers, has_way_back).is_on(now));
  }
}

} // namespace praetor::actors
