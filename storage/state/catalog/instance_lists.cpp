#include "storage/state/catalog/instance_lists.hpp"

#include "storage/state/discovery/entries.hpp"
#include "storage/state/discovery/floors.hpp"
#include "storage/state/history/deltas.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/peering/table.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

/// Shorter lists are built faster than the journal is searched.
constexpr std::size_t refreshed_instances_min = 16;

/// Each node that gains or loses an instance moves the rest of the list.
constexpr std::size_t refreshed_nodes_max = 256;

bool is_in_source(const model::service* instance,
                  const instance_source& source) {
  if (!instance || (source.is_mesh && !is_connect(*instance)))
    return false;
  return model::equal_folded(source.is_mesh ? connect_target(*instance)
                                            : instance->name,
                             source.service);
}

// Null if the change affects no entry. A check whose instance has left the list
// can be ignored, because that instance has a change of its own.
const std::string* affected_node(const catalog_table& catalog,
                                 const instance_source& source,
                                 const model::change& change) {
  if (change.kind == model::change_kind::node)
    return &change.any<model::node>().name;
  if (change.kind == model::change_kind::service) {
    for (auto* instance :
         {change.old<model::service>(), change.now<model::service>()})
      if (is_in_source(instance, source))
        return &instance->node;
  } else if (change.kind == model::change_kind::check) {
    for (auto* check : {change.old<model::check>(), change.now<model::check>()})
      if (check &&
          (check->service_id.empty() ||
           is_in_source(catalog.service(check->node, check->service_id).get(),
                        source)))
        return &check->node;
  }
  return nullptr;
}

} // namespace

model::entry_list list_instances(const state& from,
                                 const instance_source& source) {
  const auto& catalog = catalog_of(from, source.peer);
  auto instances = source.is_mesh ? catalog.connect_instances(source.service)
                                  : catalog.instances(source.service);
  model::entry_list entries;
  entries.reserve(instances.size());
  entry_reader reader(from, source.peer);
  for (const auto& instance : instances)
    entries.push_back(reader.read(instance));
  return entries;
}

std::optional<std::set<std::string>>
changed_nodes(const state& from, const instance_source& source,
              modify_index since, std::size_t size) {
  using model::change_kind;
  // Older changes are compressed, and may be on disk.
  if (size < refreshed_instances_min ||
      !has_delta(from, {.delta_after = since}) ||
      from.journal.recent().is_far_behind(since) ||
      mesh_of(from).entries_changed() > since ||
      (!source.peer.empty() && peerings_of(from).changed > since))
    return std::nullopt;
  const auto& catalog = catalog_of(from, source.peer);
  std::set<std::string> nodes;
  std::size_t visited = 0;
  auto is_cheap = [&] {
    return visited <= size &&
           nodes.size() <= std::min(size / 2, refreshed_nodes_max);
  };
  from.journal.each_after(
      since,
      {.kinds = {change_kind::node, change_kind::service, change_kind::check},
       .hides_check_output = true,
       .peer = model::fold(source.peer)},
      [&](const model::change& change) {
        if (const auto* node = affected_node(catalog, source, change))
          nodes.insert(model::fold(*node));
        ++visited;
        return is_cheap();
      });
  floors_of(from).each_change_after(since, [&](const auto& instance) {
    if (is_in_source(instance.get(), source))
      nodes.insert(model::fold(instance->node));
    ++visited;
    return is_cheap();
  });
  return is_cheap() ? std::optional(std::move(nodes)) : std::nullopt;
}

void refresh_node(const state& from, const instance_source& source,
                  const std::string& folded_node, model::entry_list& entries,
                  model::subset_censuses& zones) {
  const auto& catalog = catalog_of(from, source.peer);
  model::entry_list current;
  entry_reader reader(from, source.peer);
  for (const auto& instance : catalog.services_of_node(folded_node))
    if (is_in_source(instance.get(), source))
      current.push_back(reader.read(instance));
  auto old = std::ranges::equal_range(entries, folded_node, {},
                                      [](const model::service_entry& entry) {
                                        return model::fold(entry.node->name);
                                      });
  for (const auto& entry : old)
    zones.remove(entry);
  for (const auto& entry : current)
    zones.add(entry);
  if (old.size() == current.size())
    std::ranges::move(current, old.begin());
  else
    entries.insert(entries.erase(old.begin(), old.end()), current.begin(),
                   current.end());
}

} // namespace praetor::storage
