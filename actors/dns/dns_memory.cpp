#include "actors/dns/dns_memory.hpp"

#include "protocol/base/append.hpp"
#include "storage/state/peering/table.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

modify_index instances_version(const storage::state& state,
                               std::string_view name, std::string_view peer) {
  auto& catalog = storage::catalog_of(state, peer);
  // After a restore an old index may stand for something else.
  auto changed = std::max(catalog.service_changed(name, true), state.restored);
  if (!peer.empty()) // the end of a peering discards its catalog's indexes
    changed = std::max(changed, storage::peerings_of(state).changed);
  return changed;
}

} // namespace

// Outdated entries hold records that the state has released. Sweeping whenever
// the cache has doubled takes constant time per added entry.
void dns_memory::drop_outdated(const storage::state& state) {
  constexpr std::size_t sweep_size_min = 32;
  std::erase_if(services_, [&](const auto& entry) {
    auto& cached = entry.second;
    return cached.changed !=
           instances_version(state, cached.service, cached.peer);
  });
  next_sweep_size_ = std::max(2 * services_.size(), sweep_size_min);
}

std::shared_ptr<const dns::service_entries>
dns_memory::instances(const storage::state& state, std::string_view name,
                      std::string_view peer) {
  auto& catalog = storage::catalog_of(state, peer);
  // Queries are in lower case, so no local name can be such a key.
  std::string imported_key;
  if (!peer.empty())
    append_all(imported_key, peer, "PEER", name);
  auto key = peer.empty() ? name : imported_key;
  auto changed = instances_version(state, name, peer);
  auto found = services_.find(key);
  if (found != services_.end() && found->second.changed == changed)
    return found->second.entries;
  auto instances = catalog.instances(name);
  if (instances.empty())
    return nullptr; // a flood of unknown names must not fill our memory
  auto entries = std::make_shared<dns::service_entries>();
  entries->reserve(instances.size());
  for (auto& one : instances)
    entries->push_back(catalog.entry_of(one));
  if (found == services_.end() && services_.size() >= dns_services_kept_max)
    services_.erase(services_.begin());
  if (services_.empty() || services_.size() >= next_sweep_size_)
    drop_outdated(state);
  services_[std::string(key)] = {std::string(name), std::string(peer), changed,
                                 entries};
  return entries;
}

} // namespace praetor::actors
