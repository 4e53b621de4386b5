#include "storage/state/discovery/entries.hpp"

#include "protocol/model/discovery/rules.hpp"
#include "storage/state/discovery/floors.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/peering/table.hpp"

namespace praetor::storage {

entry_reader::entry_reader(const state& from, const std::string& peer)
    : from_(from), catalog_(catalog_of(from, peer)),
      has_rules_(peer.empty() && !mesh_of(from).entry_records().empty()) {}

bool entry_reader::prefers_zone(const std::string& service) {
  if (preference_ && preference_->first == service)
    return preference_->second;
  const auto& mesh = mesh_of(from_);
  auto entry = mesh.find(model::entry_kind::service_resolver, service);
  if (locality_mode(entry.get()).empty())
    entry =
        mesh.find(model::entry_kind::proxy_defaults, model::global_defaults);
  const bool prefers = locality_mode(entry.get()) == model::locality_failover;
  preference_.emplace(service, prefers);
  return prefers;
}

model::service_entry
entry_reader::read(const catalog_table::service_ptr& instance) {
  auto entry = catalog_.entry_of(instance);
  if (!has_rules_)
    return entry;
  entry.is_held = floors_of(from_).holds(*instance);
  if (prefers_zone(connect_target(*instance)))
    entry.location = std::make_shared<const model::locality>(zone_of(entry));
  return entry;
}

model::locality caller_of(const state& from, const model::read_query& query) {
  auto agent = query.peer.empty() ? from.catalog.node(query.near) : nullptr;
  return agent ? locality_of(*agent) : model::locality();
}

void sort_by_locality(const state& from, const model::read_query& query,
                      model::entry_list& entries) {
  auto caller = caller_of(from, query);
  // The responses of the catalog do not change with health.
  const bool has_health = query.kind != model::query_kind::catalog_service &&
                          query.kind != model::query_kind::catalog_connect;
  model::zone_census census;
  std::vector<model::proximity> distances;
  for (const auto& entry : entries) {
    auto zone = zone_of(entry);
    census.add(zone, has_health ? counts_of(entry) : model::zone_counts{1, 1});
    distances.push_back(proximity_of(zone, caller));
  }
  auto reach = census.reach(caller, query.passing_only);
  for (std::size_t i = 0; i < entries.size(); ++i)
    entries[i].priority = priority_of(distances[i], reach);
  std::ranges::stable_sort(entries, {}, &model::service_entry::priority);
}

} // namespace praetor::storage
