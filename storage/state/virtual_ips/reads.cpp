#include "storage/state/virtual_ips/reads.hpp"

#include "storage/state/peering/table.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

model::intention_upstream
describe_upstream(const mesh_table& mesh,
                  const model::service_virtual_ips& addresses) {
  PRAETOR_ASSERT(!addresses.automatic.empty());
  model::intention_upstream upstream{addresses.service, addresses.manual};
  upstream.virtual_ips.push_back(addresses.automatic);
  upstream.protocol = protocol_of(mesh, ""); // that of proxy-defaults
  if (auto entry =
          mesh.find(model::entry_kind::proxy_defaults, model::global_defaults))
    upstream.is_dialed_directly = std::get<model::proxy_defaults>(entry->body)
                                      .transparent_proxy.dialed_directly;
  if (auto entry =
          mesh.find(model::entry_kind::service_defaults, upstream.name)) {
    const auto& defaults = std::get<model::service_defaults>(entry->body);
    upstream.is_dialed_directly |= defaults.transparent_proxy.dialed_directly;
    if (!defaults.protocol.empty())
      upstream.protocol = defaults.protocol;
    upstream.destination = defaults.destination;
  }
  return upstream;
}

} // namespace

void tag_with_virtual_ips(catalog_table::service_ptr& instance,
                          const mesh_table& mesh) {
  std::map<std::string, model::service_address> tagged;
  auto peer = peer_of(*instance);
  if (is_connect(*instance)) {
    const auto& target = connect_target(*instance);
    if (peer.empty() && model::is_imported_name(target))
      return; // the address under this name belongs to a peer's service
    if (auto record = mesh.virtual_ips.find(
            peer.empty() ? target : model::imported_name(peer, target)))
      tagged[model::virtual_ip_tag] = {record->automatic, instance->port};
  } else if (peer.empty() && instance->kind == "terminating-gateway") {
    auto entry =
        mesh.find(model::entry_kind::terminating_gateway, instance->name);
    if (!entry)
      return;
    if (const auto& links =
            std::get<model::terminating_gateway>(entry->body).services)
      for (const auto& link : *links)
        if (auto record = mesh.virtual_ips.find(link.name))
          tagged[model::virtual_ip_tag + (":" + link.name)] = {
              record->automatic};
  }
  if (tagged.empty())
    return;
  auto copy = std::make_shared<model::service>(*instance);
  if (auto& registered = copy->tagged_addresses)
    tagged.merge(*registered);
  copy->tagged_addresses = std::move(tagged);
  instance = std::move(copy);
}

model::intention_upstream_list intention_upstreams(const mesh_table& mesh,
                                                   const std::string& source,
                                                   bool allows_by_default) {
  model::intention_end caller{model::default_namespace, source};
  model::intention_list rules;
  mesh.intention_records().each_from("", [&](auto&, auto& rule) {
    if (matches(rule->source, caller))
      rules.push_back(rule);
    return true;
  });
  std::ranges::sort(rules,
                    [](auto& a, auto& b) { return comes_before(*a, *b); });
  model::intention_upstream_list upstreams;
  mesh.virtual_ips.records().each("", [&](auto&, auto& addresses) {
    if (model::is_imported_name(addresses->service))
      return true;
    model::intention_end target{model::default_namespace, addresses->service};
    auto rule = std::ranges::find_if(rules, [&](auto& candidate) {
      return matches(candidate->destination, target);
    });
    bool is_allowed =
        rule == rules.end() ? allows_by_default : (*rule)->action != "deny";
    if (is_allowed && !model::equal_folded(target.name, source))
      upstreams.push_back(describe_upstream(mesh, *addresses));
    return true;
  });
  return upstreams;
}

model::intention_upstream_list imported_upstreams(const state& from) {
  model::intention_upstream_list upstreams;
  for (const auto& peer : all_peers(from)) {
    auto prefix = model::imported_name(peer->peering->name, "");
    mesh_of(from).virtual_ips.records().each(prefix, [&](auto&, auto& record) {
      upstreams.push_back({.name = record->service.substr(prefix.size()),
                           .virtual_ips = {record->automatic},
                           .peer = peer->peering->name});
      return true;
    });
  }
  return upstreams;
}

void add_virtual_addresses(model::answer_records& records,
                           const mesh_table& mesh) {
  if (mesh.virtual_ips.records().empty())
    return;
  auto tag = [&](auto& instance) { tag_with_virtual_ips(instance, mesh); };
  if (auto* entries = std::get_if<model::entry_list>(&records))
    std::ranges::for_each(*entries, tag, &model::service_entry::service);
  else if (auto* node = std::get_if<model::node_services>(&records))
    std::ranges::for_each(node->services, tag);
  else if (auto* nodes = std::get_if<model::node_info_list>(&records))
    for (auto& info : *nodes)
      std::ranges::for_each(info.services, tag);
}

} // namespace praetor::storage
