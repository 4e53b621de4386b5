#include "storage/state/prepared/query_run.hpp"

#include "storage/state/catalog/distance_sort.hpp"
#include "storage/state/discovery/floors.hpp"
#include "storage/state/peering/table.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

// The node that the query is near to moves to the front if it is among so many
// first instances in the order of distance (Consul's limit).
constexpr std::size_t own_node_depth_max = 10;

bool is_healthy(const model::service_entry& entry,
                const model::service_query& wanted) {
  if (entry.is_held)
    return true;
  return std::all_of(entry.checks.begin(), entry.checks.end(), [&](auto& one) {
    auto& ignored = wanted.ignore_check_ids;
    if (ignored &&
        std::find(ignored->begin(), ignored->end(), one->id) != ignored->end())
      return true;
    if (wanted.only_passing)
      return one->status == model::check_status::passing;
    return one->status != model::check_status::critical;
  });
}

bool has_all(const std::optional<model::string_map>& meta,
             const std::optional<model::string_map>& wanted) {
  return std::ranges::all_of(model::or_empty(wanted), [&](auto& pair) {
    if (!meta)
      return false;
    auto found = meta->find(pair.first);
    return found != meta->end() && found->second == pair.second;
  });
}

bool has_tag(const model::service& service, std::string_view tag) {
  return std::any_of(service.tags.begin(), service.tags.end(),
                     [&](auto& own) { return model::equal_folded(own, tag); });
}

// Whether the service has each wanted tag, and none that "!" excludes.
bool fits_tags(const model::service& service,
               const std::optional<std::vector<std::string>>& wanted) {
  return std::ranges::all_of(model::or_empty(wanted), [&](auto& tag) {
    return tag.starts_with('!')
               ? !has_tag(service, std::string_view(tag).substr(1))
               : has_tag(service, tag);
  });
}

bool fits_service(const model::service& service,
                  const model::service_query& wanted) {
  return fits_tags(service, wanted.tags) &&
         has_all(service.meta, wanted.service_meta);
}

void put_in_front(std::vector<model::service_entry>& entries,
                  const std::string& node) {
  PRAETOR_ASSERT(!node.empty());
  auto depth = std::min(entries.size(), own_node_depth_max);
  for (std::size_t i = 0; i < depth; ++i)
    if (model::equal_folded(entries[i].node->name, node)) {
      std::swap(entries[0], entries[i]);
      return;
    }
}

model::entry_list matching_instances(const state& from, const std::string& peer,
                                     const model::service_query& wanted,
                                     const model::query_run& asked,
                                     prng& chance,
                                     const model::authorizer* who) {
  const auto& catalog = catalog_of(from, peer);
  model::entry_list entries;
  auto instances = wanted.connect || asked.connect
                       ? catalog.connect_instances(wanted.service)
                       : catalog.instances(wanted.service);
  // Imported nodes have no coordinates, and may have the names of local nodes.
  auto node = peer.empty() ? near_node(from, asked, wanted) : "";
  // Without an order, any random instances will do.
  bool is_sample = asked.limit > 0 && node.empty();
  for (std::size_t i = 0; i < instances.size(); ++i) {
    if (is_sample) {
      if (entries.size() == static_cast<std::size_t>(asked.limit))
        break;
      std::swap(instances[i],
                instances[i + chance.below(instances.size() - i)]);
    }
    if (!fits_service(*instances[i], wanted))
      continue;
    auto entry = catalog.entry_of(instances[i]);
    entry.is_held = peer.empty() && floors_of(from).holds(*instances[i]);
    if (is_match(wanted, entry) && (!who || may_see(*who, entry)))
      entries.push_back(with_effective_checks(std::move(entry)));
  }
  chance.shuffle(entries);
  if (!node.empty()) {
    sort_by_distance(from.catalog, node, entries,
                     [](auto& one) { return one.node->name; });
    put_in_front(entries, node);
  }
  if (asked.limit > 0 && entries.size() > static_cast<std::size_t>(asked.limit))
    entries.resize(static_cast<std::size_t>(asked.limit));
  return entries;
}

} // namespace

bool is_match(const model::service_query& wanted,
              const model::service_entry& entry) {
  return fits_service(*entry.service, wanted) &&
         has_all(entry.node->meta, wanted.node_meta) &&
         is_healthy(entry, wanted);
}

std::string near_node(const state& from, const model::query_run& asked,
                      const model::service_query& wanted) {
  auto node = asked.near.empty() ? wanted.near : asked.near;
  if (node == "_agent")
    return asked.agent;
  if (node != "_ip")
    return node;
  if (!asked.client_ip.empty())
    for (auto& one : from.catalog.nodes_at(asked.client_ip))
      if (one->address == asked.client_ip)
        return one->name;
  return {};
}

result<model::prepared_query> explain(const state& from,
                                      const std::string& name_or_id,
                                      model::pattern_compiler compile) {
  return from.queries.resolve(name_or_id, compile);
}

result<model::query_found> run_query(const state& from,
                                     const model::query_run& asked,
                                     prng& chance,
                                     model::pattern_compiler compile) {
  auto query = explain(from, asked.name, compile);
  if (!query)
    return query.failure();
  return run_definition(from, *std::move(query), asked, chance);
}

model::query_found run_definition(const state& from,
                                  model::prepared_query definition,
                                  const model::query_run& asked, prng& chance,
                                  const model::authorizer* who) {
  model::query_found found;
  found.query = std::move(definition);
  found.peer = found.query.wanted.peer;
  found.entries = matching_instances(from, found.peer, found.query.wanted,
                                     asked, chance, who);
  if (found.entries.empty())
    fail_over_to_peers(from, found, asked, chance, who);
  return found;
}

void fail_over_to_peers(const state& from, model::query_found& found,
                        const model::query_run& asked, prng& chance,
                        const model::authorizer* who) {
  auto& wanted = found.query.wanted;
  auto& targets = wanted.failover.targets;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    if (targets[i].peer.empty())
      continue;
    ++found.failovers;
    found.peer = targets[i].peer;
    found.entries =
        matching_instances(from, found.peer, wanted, asked, chance, who);
    if (!found.entries.empty())
      targets.resize(i);
  }
}

} // namespace praetor::storage
