#include "storage/state/peering/export_tracker.hpp"

#include "protocol/model/request_limits.hpp"
#include "storage/state/catalog/member_catalog.hpp"
#include "storage/state/peering/addresses.hpp"
#include "storage/state/peering/trust.hpp"

namespace praetor::storage {
namespace {

peering::instance_key export_key(const model::service& instance) {
  return {model::fold(instance.node), instance.id};
}

// Peers reach the mesh only through the synthetic proxies, whose names real
// services must not take.
bool is_exportable(const model::service& instance) {
  auto name = model::fold(instance.name);
  return instance.kind.empty() && name != server_service &&
         !name.ends_with("-sidecar-proxy");
}

model::imported_instance without_indexes(const model::service_entry& entry) {
  model::imported_instance instance{*entry.node, *entry.service, {}};
  instance.node.created = instance.node.modified = 0;
  instance.service.created = instance.service.modified = 0;
  return instance;
}

// Only the worst status of the checks leaves the cluster: their output and
// their definitions may contain secrets.
model::imported_instance exported_form(const model::service_entry& entry) {
  auto instance = without_indexes(entry);
  auto& service = instance.service;
  PRAETOR_ASSERT(is_exportable(service) || service.kind == "connect-proxy");
  service.connect_native = false;
  if (service.kind.empty())
    service.proxy = {};
  if (service.tagged_addresses)
    service.tagged_addresses->erase("consul-virtual");
  if (!entry.checks.empty())
    instance.check = model::check{.id = service.id + ":overall-check",
                                  .name = "overall-check",
                                  .status = model::worst_status(entry.checks)};
  return instance;
}

} // namespace

std::vector<peering::inventory_item>
inventory_of(const catalog_table& imports) {
  std::vector<peering::inventory_item> items;
  imports.each_service_from("", [&](auto&, auto& service) {
    auto entry = imports.entry_of(service);
    auto instance = without_indexes(entry);
    for (auto& stored : entry.checks) {
      auto& check = instance.check.emplace(*stored);
      check.created = check.modified = 0;
    }
    items.push_back(peering::inventory_item_of(instance));
    return true;
  });
  return items;
}

void export_tracker::changes::add(const model::service& instance) {
  instances.insert(export_key(instance));
  has_infrastructure |=
      instance.kind.ends_with("-gateway") || instance.name == server_service;
}

void export_tracker::count_name(const model::service& instance, int delta,
                                changes& found) {
  found.add(instance);
  if (!is_exportable(instance))
    return;
  auto [entry, is_new] = instance_counts_.try_emplace(instance.name);
  entry->second += delta;
  PRAETOR_ASSERT(entry->second >= 0);
  found.has_names |= is_new || entry->second == 0;
  if (entry->second == 0)
    instance_counts_.erase(entry);
}

void export_tracker::find_changes(const catalog_table& catalog,
                                  changes& found) {
  auto old = std::exchange(records_, catalog.records());
  auto add_node = [&](const std::string& node) {
    for (auto& instance : catalog.services_of_node(node))
      found.add(*instance);
  };
  auto add_check = [&](const model::check& check) {
    if (check.service_id.empty())
      add_node(check.node);
    else if (auto instance = catalog.service(check.node, check.service_id))
      found.add(*instance);
  };
  old.services.each_change(records_.services,
                           [&](auto&, auto* before, auto* after) {
                             if (after)
                               count_name(**after, 1, found);
                             if (before)
                               count_name(**before, -1, found);
                           });
  old.nodes.each_change(records_.nodes, [&](auto&, auto* before, auto* after) {
    if (before && after)
      add_node((*after)->name);
  });
  old.checks.each_change(records_.checks,
                         [&](auto&, auto* before, auto* after) {
                           if (before)
                             add_check(**before);
                           if (after)
                             add_check(**after);
                         });
}

void export_tracker::replace_proxies(const model::entry_list& proxies,
                                     changes& found) {
  for (auto& [key, proxy] : std::exchange(proxies_, {}))
    found.instances.insert(key);
  for (auto& proxy : proxies) {
    PRAETOR_ASSERT(!is_exportable(*proxy.service));
    proxies_.emplace(export_key(*proxy.service), proxy);
    found.add(*proxy.service);
  }
}

bool export_tracker::is_exported(const model::service& instance) const {
  return is_exportable(instance) &&
         (list_.has_wildcard ||
          list_.named.contains(model::fold(instance.name)));
}

std::vector<std::string> export_tracker::service_names() const {
  auto spellings = list_.named;
  if (list_.has_wildcard)
    for (auto& [name, count] : instance_counts_)
      spellings.emplace(model::fold(name), name);
  spellings.erase(server_service);
  std::vector<std::string> names;
  names.reserve(spellings.size());
  // The instances of longer names are skipped, and a few such names would
  // exceed the size of a frame.
  for (auto& [folded, name] : spellings)
    if (name.size() <= model::limit_on::key_bytes.max)
      names.push_back(name);
  return names;
}

std::vector<error> export_tracker::update(const state& from,
                                          const model::peering& record,
                                          const std::string& datacenter,
                                          peering::exporter& exports) {
  changes found;
  find_changes(from.catalog, found);
  if (std::exchange(mesh_, from.mesh) != from.mesh) {
    found.has_infrastructure = found.has_names = true;
    auto old = std::exchange(list_, exports_to(mesh_of(from), record.name));
    if (old != list_)
      from.catalog.each_service_from("", [&](auto&, auto& instance) {
        found.add(*instance);
        return true;
      });
  }
  if (found.has_names)
    exports.summary.service_names = service_names();
  if (found.has_infrastructure) {
    auto [proxies, errors] = mesh_exports(from, record.name, datacenter);
    replace_proxies(proxies, found);
    mesh_errors_ = std::move(errors);
    exports.summary.bundle = own_trust_bundle(from);
    if (!record.is_dialer())
      exports.summary.addresses = peering_reconnect_addresses(from);
  }
  std::vector<error> skipped;
  for (auto& key : found.instances) {
    auto instance = from.catalog.service(key.first, key.second);
    status exported;
    if (auto proxy = proxies_.find(key); proxy != proxies_.end())
      exported = exports.put(exported_form(proxy->second));
    else if (instance && is_exported(*instance))
      exported = exports.put(exported_form(from.catalog.entry_of(instance)));
    else
      exports.erase(key);
    if (!exported)
      skipped.push_back(
          named(key.first + "/" + key.second, exported.failure()));
  }
  return skipped;
}

} // namespace praetor::storage
