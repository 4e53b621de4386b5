#include "storage/state/virtual_ips/assignment.hpp"

#include "protocol/model/peering/peering.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

constexpr std::array kinds_with_virtual_ip = {
    model::entry_kind::service_defaults, model::entry_kind::service_router,
    model::entry_kind::service_splitter, model::entry_kind::service_resolver};

// The services that have a virtual IP because of this entry.
std::vector<std::string> addressed_services(const model::config_entry& entry) {
  if (std::ranges::count(kinds_with_virtual_ip, kind_of(entry)) > 0)
    return {entry.name};
  std::vector<std::string> names;
  const auto* gateway = std::get_if<model::terminating_gateway>(&entry.body);
  if (gateway && gateway->services)
    for (const auto& link : *gateway->services)
      names.push_back(link.name);
  return names;
}

bool retains_virtual_ip(const state& current, const std::string& service) {
  const auto& mesh = mesh_of(current);
  auto has_entry = [&](auto kind) {
    return mesh.find(kind, service) != nullptr;
  };
  auto is_service = [&](auto& name) {
    return model::equal_folded(name, service);
  };
  auto links_service = [&](auto& gateway) {
    return std::ranges::any_of(addressed_services(*gateway), is_service);
  };
  return current.catalog.has_more_instances(service, 0) ||
         std::ranges::any_of(kinds_with_virtual_ip, has_entry) ||
         std::ranges::any_of(mesh.list(model::entry_kind::terminating_gateway),
                             links_service) ||
         std::ranges::any_of(
             mesh.intentions_to({model::default_namespace, service}),
             [&](auto& rule) { return is_service(rule->destination.name); });
}

// Certificates are case-sensitive, so the name follows the running proxies.
bool has_proxy_spelled(const state& current, const std::string& service) {
  return std::ranges::any_of(
      current.catalog.connect_instances(service),
      [&](auto& instance) { return connect_target(*instance) == service; });
}

// The names in the records that a command has written or removed.
struct virtual_ip_candidates {
  std::set<std::string> written;
  std::set<std::string> removed;
  std::set<std::string> gateways;

  void add(const model::service& instance, bool is_written) {
    if (!is_written)
      removed.insert({instance.name, connect_target(instance)});
    else if (is_connect(instance))
      written.insert(connect_target(instance));
  }
  void add(const model::config_entry& entry, bool is_written) {
    for (auto& name : addressed_services(entry))
      (is_written ? written : removed).insert(std::move(name));
    if (kind_of(entry) == model::entry_kind::terminating_gateway)
      gateways.insert(entry.name);
  }
  void add(const model::intention& rule, bool is_written) {
    (is_written ? written : removed).insert(rule.destination.name);
  }
  void add(const record_edits<model::service>& edits) {
    for (const auto& edit : edits) {
      if (edit.before)
        add(*edit.before, false);
      if (edit.after)
        add(*edit.after, true);
    }
  }

  template <class Tree>
  void compare(const Tree& before, const Tree& after) {
    before.each_change(after, [&](auto&, auto* old, auto* next) {
      if (old)
        add(**old, false);
      if (next)
        add(**next, true);
    });
  }
};

} // namespace

bool needs_virtual_ips(const state& current) {
  const auto& mesh = mesh_of(current);
  return mesh.entries_changed() > 0 || mesh.intentions_changed() > 0 ||
         !current.catalog.connect_indexes().empty();
}

virtual_ip_assigner::virtual_ip_assigner(const state& before)
    : restored_(before.restored) {
  if (mesh_of(before).virtual_ips.is_enabled())
    mesh_ = before.mesh;
}

void virtual_ip_assigner::update(state& after, modify_index at,
                                 const catalog_edits& edits,
                                 model::change_set& changes) const {
  if (!mesh_of(after).virtual_ips.is_enabled() || after.restored != restored_ ||
      (after.mesh == mesh_ && after.catalog.services_changed() != at))
    return;
  PRAETOR_ASSERT(at == newest_index(after));
  static const mesh_table empty;
  const auto& before = mesh_ ? *mesh_ : empty;
  virtual_ip_candidates names;
  if (mesh_)
    names.add(edits.services);
  else
    names.compare({}, after.catalog.service_records());
  names.compare(before.entry_records(), after.mesh->entry_records());
  names.compare(before.intention_records(), after.mesh->intention_records());
  // A local record must not affect the address of an imported service.
  std::erase_if(names.written, model::is_imported_name);
  std::erase_if(names.removed, model::is_imported_name);
  auto table = after.mesh->virtual_ips;
  for (const auto& name : names.written) {
    auto old = table.find(name);
    bool is_respelled = old && old->service != name &&
                        !has_proxy_spelled(after, old->service) &&
                        has_proxy_spelled(after, name);
    if (name.empty() || name == model::any_service || (old && !is_respelled))
      continue;
    table.assign(at, name, changes);
    after.catalog.touch(at, after.catalog.connect_instances(name), changes);
  }
  for (const auto& name : names.removed)
    if (!names.written.contains(name) && table.find(name) &&
        !retains_virtual_ip(after, name))
      table.release(at, name, changes);
  for (const auto& gateway : names.gateways)
    after.catalog.touch(at, after.catalog.instances(gateway), changes);
  PRAETOR_ASSERT(table.changed() <= at);
  if (table.changed() != at)
    return;
  auto mesh = std::make_shared<mesh_table>(*after.mesh);
  mesh->virtual_ips = std::move(table);
  after.mesh = std::move(mesh);
}

} // namespace praetor::storage
