// Decides whether what servers of the first release cannot read may be used.

#include "actors/gossip/member_reconciler.hpp"

namespace praetor::actors {

void follow_upgrade(member_reconciler_ptr self) {
  auto& state = self->state;
  if (!state.members.contains(state.node_name))
    return; // nor are the others known
  auto& feature = gossip::features.front();
  static_assert(gossip::features.size() == 1);
  std::map<std::string, gossip::tag_map> servers;
  // A server that failed may come back as it was.
  for (auto& [name, one] : state.server_members)
    if (one.status != gossip::member_status::left)
      servers[name] = gossip::unpack_tags(one.tags).value_or(gossip::tag_map());
  auto newest = state.readers->state.newest();
  bool has_way_back =
      !newest->autopilot || !newest->autopilot->disable_upgrade_migration;
  auto now = static_cast<std::int64_t>(state.wall_ms() / 1000);
  if (state.upgrade.observe(use_of(feature, servers, has_way_back), now))
    state.keep_since(state.upgrade.since());
  // The others hear of it later than this server knows it.
  servers[state.node_name][feature.tag] =
      gossip::encode_since(state.upgrade.since());
  auto use = use_of(feature, servers, has_way_back);
  state.readers->gossip.set_older_servers(!use.is_on(now));
}

} // namespace praetor::actors
