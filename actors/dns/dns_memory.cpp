#include "actors/dns/dns_memory.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/bytes.hpp"
#include "storage/state/peering/table.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

bool lists_gateways(dns_list kind) {
  return kind == dns_list::proxies_and_gateways ||
         kind == dns_list::ingress_gateways;
}

model::read_query gateway_list_query(dns_list kind,
                                     const std::string& service) {
  return {.kind = kind == dns_list::ingress_gateways
                      ? model::query_kind::ingress_service
                      : model::query_kind::health_connect,
          .name = service};
}

model::entry_list build_dns_list(const storage::state& state, dns_list kind,
                                 const storage::instance_source& source) {
  if (!lists_gateways(kind))
    return storage::list_instances(state, source);
  auto answer =
      storage::evaluate(state, gateway_list_query(kind, source.service));
  return std::get<model::entry_list>(std::move(answer.records));
}

std::string dns_list_key(dns_list kind, std::string_view peer,
                         std::string_view name) {
  std::string key;
  byte_writer fields(key);
  fields.u8(static_cast<std::uint8_t>(kind));
  fields.bytes(peer);
  key += name;
  return key;
}

bool has_dotless_name(const auto& record) {
  return record->name.find('.') == std::string::npos;
}

bool is_name_below(std::string_view name, std::string_view ancestor) {
  return name.size() > ancestor.size() &&
         name[name.size() - ancestor.size() - 1] == '.' &&
         equals_ignoring_case(name.substr(name.size() - ancestor.size()),
                              ancestor);
}

} // namespace

modify_index dns_memory::version_in(const storage::state& state,
                                    const cached_service& list) {
  const auto& [service, peer, is_mesh] = list.source;
  if (lists_gateways(list.kind))
    return storage::index_of(state, gateway_list_query(list.kind, service));
  auto& catalog = storage::catalog_of(state, peer);
  // After a restore an old index may stand for something else.
  auto changed = std::max(is_mesh ? catalog.connect_changed(service)
                                  : catalog.service_changed(service, true),
                          state.restored);
  if (!peer.empty()) // the end of a peering discards its catalog's indexes
    changed = std::max(changed, storage::peerings_of(state).changed);
  return changed;
}

bool dns_memory::refresh(const storage::state& state, cached_service& list) {
  auto version = version_in(state, list);
  if (version != list.changed) {
    if (lists_gateways(list.kind))
      return false;
    auto nodes = storage::changed_nodes(state, list.source, list.checked,
                                        list.entries->size());
    if (!nodes)
      return false;
    // The new address outdates the selections. A query that waits for a
    // recursor may still use the old list.
    if (!nodes->empty())
      list.entries =
          list.entries.use_count() == 1
              ? std::make_shared<dns::service_entries>(std::move(*list.entries))
              : std::make_shared<dns::service_entries>(*list.entries);
    for (const auto& node : *nodes)
      storage::refresh_node(state, list.source, node, *list.entries,
                            list.zones);
  }
  list.changed = version;
  list.checked = std::max(list.checked, storage::newest_index(state));
  return !list.entries->empty();
}

// Outdated entries hold records that the state has released. Sweeping whenever
// the cache has doubled takes constant time per added entry.
void dns_memory::drop_outdated(const storage::state& state) {
  constexpr std::size_t sweep_size_min = 32;
  std::erase_if(services_, [&](const auto& entry) {
    auto& cached = entry.second;
    return cached.changed != version_in(state, cached);
  });
  next_sweep_size_ = std::max(2 * services_.size(), sweep_size_min);
}

std::shared_ptr<const dns::service_entries>
dns_memory::instances(const storage::state& state, std::string_view name,
                      std::string_view peer, dns_list kind) {
  auto key = dns_list_key(kind, peer, name);
  if (auto cached = services_.find(key); cached != services_.end()) {
    last_read_ = &cached->second;
    if (refresh(state, *last_read_))
      return last_read_->entries;
    services_.erase(cached);
  }
  last_read_ = nullptr;
  cached_service list{
      {std::string(name), std::string(peer), kind == dns_list::proxies}, kind};
  auto entries = build_dns_list(state, kind, list.source);
  if (entries.empty())
    return nullptr; // a flood of unknown names must not fill our memory
  for (const auto& entry : entries)
    list.zones.add(entry);
  list.changed = version_in(state, list);
  list.checked = storage::newest_index(state);
  list.entries = std::make_shared<dns::service_entries>(std::move(entries));
  if (services_.size() >= dns_services_kept_max)
    services_.erase(services_.begin());
  if (services_.empty() || services_.size() >= next_sweep_size_)
    drop_outdated(state);
  last_read_ =
      &services_.emplace(std::move(key), std::move(list)).first->second;
  return last_read_->entries;
}

std::optional<model::proximity>
dns_memory::reach(const model::instance_subset& subset,
                  const dns::settings& rules) {
  if (last_read_ == nullptr)
    return std::nullopt;
  return last_read_->zones.reach(*last_read_->entries, subset, rules.location,
                                 rules.only_passing);
}

model::node_list dns_memory::nodes_below(const storage::state& state,
                                         std::string_view peer,
                                         std::string_view name) {
  model::node_list nodes;
  auto collect = [&](const model::node_list& candidates) {
    for (const auto& node : candidates)
      if (is_name_below(node->name, name))
        nodes.push_back(node);
  };
  if (!peer.empty()) {
    collect(storage::catalog_of(state, peer).nodes());
    return nodes;
  }
  auto changed = std::max(state.catalog.nodes_changed(), state.restored);
  if (dotted_nodes_.changed != changed) {
    dotted_nodes_ = {changed, state.catalog.nodes()};
    std::erase_if(dotted_nodes_.records,
                  [](const auto& node) { return has_dotless_name(node); });
  }
  collect(dotted_nodes_.records);
  return nodes;
}

bool dns_memory::has_query_below(const storage::state& state,
                                 std::string_view name) {
  auto changed = std::max(state.queries.changed(), state.restored);
  if (dotted_queries_.changed != changed) {
    dotted_queries_ = {changed, state.queries.all()};
    std::erase_if(dotted_queries_.records,
                  [](const auto& query) { return has_dotless_name(query); });
  }
  return std::ranges::any_of(dotted_queries_.records, [&](const auto& query) {
    return is_name_below(query->name, name);
  });
}

} // namespace praetor::actors
