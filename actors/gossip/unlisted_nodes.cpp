// Nodes that have an agent according to the catalog, and that gossip has not
// reported. A server that has just started, or whose state was recovered,
// migrated or restored, knows few members, so absence alone proves no failure.

#include "actors/base/log_line.hpp"
#include "actors/gossip/member_reconciler.hpp"

namespace praetor::actors {

void find_unlisted(member_reconciler_state& state) {
  std::vector<std::string> members{model::fold(state.node_name)};
  for (auto& [name, member] : state.members)
    if (!is_unenrolled(state, member))
      members.push_back(model::fold(name));
  auto newest = state.readers->state.newest();
  for (auto& name : storage::unlisted_nodes(newest->catalog, members))
    state.unlisted.try_emplace(model::fold(name));
}

std::vector<storage::member_view> age_unlisted(member_reconciler_state& state) {
  auto newest = state.readers->state.newest();
  auto& catalog = newest->catalog;
  std::erase_if(state.unlisted, [&](auto& entry) {
    return !storage::member_check(catalog, entry.first);
  });
  std::vector<storage::member_view> overdue;
  for (auto& [name, waited] : state.unlisted) {
    waited += autopilot_interval;
    if (waited < unlisted_failure_time ||
        overdue.size() == reconciled_at_once_max)
      continue;
    auto node = catalog.node(name);
    storage::member_view view;
    view.name = node->name;
    view.id = node->id;
    view.address = node->address;
    view.datacenter = state.datacenter;
    view.state = waited < member_return_time_max ? storage::presence::failed
                                                 : storage::presence::gone;
    if (storage::to_show(catalog, view).empty())
      continue;
    log::warn(
        "agent.server: {} a catalog node that is not a gossip member: node={}",
        view.state == storage::presence::gone
            ? "deregistering"
            : "setting serfHealth to critical for",
        view.name);
    overdue.push_back(std::move(view));
  }
  return overdue;
}

} // namespace praetor::actors
