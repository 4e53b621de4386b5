#include "storage/state/mesh/mesh_reads.hpp"

#include "protocol/model/expansion_limits.hpp"
#include "storage/state/mesh/mesh_links.hpp"
#include "storage/state/peering/table.hpp"
#include "storage/state/virtual_ips/reads.hpp"

#include <algorithm>
#include <set>

namespace praetor::storage {

using model::entry_kind;
using model::query_kind;
using model::read_query;

namespace {

model::config_entry_ptr gateway_named(const state& from,
                                      const std::string& name) {
  auto& mesh = mesh_of(from);
  auto found = mesh.find(entry_kind::ingress_gateway, name);
  return found ? found : mesh.find(entry_kind::terminating_gateway, name);
}

model::config_entry_list find_config_entries(const state& from,
                                             const read_query& query) {
  auto& mesh = mesh_of(from);
  auto slash = std::min(query.name.find('/'), query.name.size());
  auto kind = model::entry_kind_named(query.name.substr(0, slash));
  if (query.kind == query_kind::config_entries && query.name.empty())
    return mesh.entries();
  if (query.kind == query_kind::config_entries)
    return kind ? mesh.list(*kind) : model::config_entry_list();
  auto name = query.name.substr(std::min(slash + 1, query.name.size()));
  auto found = kind ? mesh.find(*kind, name) : nullptr;
  return found ? model::config_entry_list{found} : model::config_entry_list();
}

bool exports_all(const mesh_table& mesh) {
  auto entry =
      mesh.find(entry_kind::exported_services, model::default_partition);
  if (!entry)
    return false;
  auto& all = std::get<model::exported_services>(entry->body).services;
  return std::any_of(all.begin(), all.end(),
                     [](auto& one) { return one.name == model::any_service; });
}

// The index of the last change of links. With a wildcard, they also change with
// the services and the configuration entries.
modify_index links_index(const state& from, bool any) {
  auto& mesh = mesh_of(from);
  auto index = mesh.links_changed();
  return any ? std::max({index, mesh.entries_changed(),
                         from.catalog.services_changed()})
             : index;
}

} // namespace

result<model::gateway_link_list> find_links(const state& from,
                                            const read_query& query) {
  auto gateway = gateway_named(from, query.name);
  if (!gateway)
    return model::gateway_link_list();
  PRAETOR_ASSERT(gateway->linked <= mesh_of(from).links_changed());
  return gateway_links(from, *gateway, query.kind == query_kind::gateway_dump);
}

result<model::exported_services> find_exports(const state& from,
                                              const read_query& query) {
  auto* exports = mesh_of(from).body<model::exported_services>(
      entry_kind::exported_services, model::default_partition);
  return exports ? expand_exports(from, *exports, query.name)
                 : model::exported_services();
}

// Finds one intention by its id or by its ends, or all, or those for one
// destination.
model::intention_list find_intentions(const state& from,
                                      const read_query& query) {
  auto& mesh = mesh_of(from);
  auto& destination = query.intentions->destination;
  if (!destination.empty()) {
    std::optional<model::intention_end> source;
    if (query.kind == query_kind::intention)
      source = model::parse_end(query.intentions->source.value_or(""));
    return mesh.intentions_for(model::parse_end(destination), source);
  }
  if (query.kind == query_kind::intentions)
    return mesh.intentions();
  auto found = mesh.intention(query.name);
  return found ? model::intention_list{found} : model::intention_list();
}

result<model::intention_matches> find_matches(const state& from,
                                              const read_query& query) {
  bool by_source = query.intentions->by_source;
  constexpr std::size_t intention_json_bytes = 512; // beside its own text
  model::intention_matches found;
  model::expansion_budget repeated(model::limit_on::repeated_bytes);
  auto& mesh = mesh_of(from);
  auto all = by_source ? mesh.intentions() : model::intention_list();
  for (auto& name : query.intentions->names) {
    if (found.contains(name))
      continue;
    auto end = model::parse_end(name);
    auto& matching = found[name];
    if (!by_source)
      matching = mesh.intentions_to(end);
    for (auto& one : all)
      if (matches(one->source, end))
        matching.push_back(one);
    if (query.intentions->omits_peers)
      std::erase_if(matching,
                    [](auto& rule) { return !peer_of(rule->source).empty(); });
    if (found.size() == 1)
      continue;
    for (auto& rule : matching)
      if (!repeated.spend(intention_json_bytes +
                          encode_intention(*rule).size()))
        return repeated.check("the matching intentions").failure();
  }
  return found;
}

result<model::compiled_chain> find_chain(const state& from,
                                         const read_query& query) {
  auto& mesh = mesh_of(from);
  if (!mesh.authority())
    return fail(errc::unavailable, "no cluster ca config setup");
  auto asked = *query.chain;
  asked.service = query.name;
  asked.follows_peers = true;
  asked.trust_domain = mesh.authority()->trust_domain();
  auto chain = compile_chain(asked, mesh);
  auto defaults = mesh.find(model::entry_kind::service_defaults, query.name);
  if (chain && defaults)
    chain->service_meta = defaults->meta;
  if (auto addresses = mesh.virtual_ips.find(query.name); chain && addresses) {
    chain->automatic_virtual_ips = {addresses->automatic};
    chain->manual_virtual_ips = addresses->manual;
  }
  return chain;
}

model::mesh_answer find_config(const state& from, const read_query& query) {
  model::mesh_answer found{find_config_entries(from, query)};
  // The list of all kinds is for replication, which needs no status.
  for (auto& entry : std::get<model::config_entry_list>(found.what))
    if (!query.name.empty() && has_conditions(kind_of(*entry)))
      found.conditions[entry] = conditions_of(*entry, mesh_of(from));
  return found;
}

modify_index chain_index(const state& from, const read_query& query) {
  auto& mesh = mesh_of(from);
  auto addresses = mesh.virtual_ips.find(query.name);
  return std::max(
      {mesh.entries_changed(), mesh.authority() ? mesh.authority()->created : 0,
       addresses ? addresses->modified : mesh.virtual_ips.changed()});
}

modify_index exports_index(const state& from, const read_query&) {
  auto& mesh = mesh_of(from);
  return std::max(mesh.entries_changed(),
                  exports_all(mesh) ? from.catalog.services_changed() : 0);
}

modify_index gateway_index(const state& from, const read_query& query) {
  auto& catalog = from.catalog;
  auto gateway = gateway_named(from, query.name);
  auto index = links_index(from, gateway && has_wildcard(*gateway));
  if (query.kind != query_kind::gateway_dump || !gateway)
    return index;
  return std::max({index, catalog.nodes_changed(), catalog.services_changed(),
                   catalog.checks_changed()});
}

std::vector<catalog_table::service_ptr>
gateway_instances(const state& from, entry_kind kind,
                  const std::string& service) {
  std::vector<catalog_table::service_ptr> found;
  if (!from.mesh)
    return found;
  for (auto& gateway : from.mesh->list(kind))
    if (is_behind(from, *gateway, service))
      for (auto& one : from.catalog.instances(gateway->name))
        found.push_back(one);
  return found;
}

modify_index gateways_changed(const state& from, entry_kind kind,
                              const std::string& service) {
  if (!from.mesh)
    return 0;
  modify_index newest = from.mesh->links_changed();
  for (auto& gateway : from.mesh->list(kind)) {
    // A narrower index would be lower than one that a client may have seen.
    if (has_wildcard(*gateway))
      newest = std::max(newest, links_index(from, true));
    if (is_behind(from, *gateway, service))
      newest =
          std::max(newest, from.catalog.service_changed(gateway->name, true));
  }
  return newest;
}

model::intention_ptr decisive_intention(const state& from,
                                        const model::intention_end& source,
                                        const model::intention_end& target) {
  for (auto& one : mesh_of(from).intentions_to(target))
    if (matches(one->source, source))
      return one;
  return nullptr;
}

void tell_gateways(const state& of, std::size_t first,
                   model::change_set& changes) {
  if (!of.mesh || of.mesh->links_changed() == 0)
    return;
  std::set<std::string> concerned;
  bool has_wildcards = false;
  for (auto kind :
       {entry_kind::ingress_gateway, entry_kind::terminating_gateway})
    for (auto& gateway : of.mesh->list(kind)) {
      auto name = model::fold(gateway->name);
      concerned.insert(
          {model::topic::service(name), model::topic::service_health(name)});
      has_wildcards = has_wildcards || has_wildcard(*gateway);
    }
  if (has_wildcards)
    concerned.insert(model::topic::all_config);
  auto& topics = changes.topics;
  PRAETOR_ASSERT(first <= topics.size());
  bool told = std::any_of(topics.begin() + static_cast<std::ptrdiff_t>(first),
                          topics.end(),
                          [&](auto& one) { return concerned.contains(one); });
  if (told)
    topics.push_back(model::topic::gateways);
  if (!has_wildcards ||
      std::find(topics.begin() + static_cast<std::ptrdiff_t>(first),
                topics.end(), model::topic::all_services) == topics.end())
    return;
  // Whether a wildcard covers a service depends only on its own instances.
  const auto prefix = model::topic::service("");
  for (auto i = first, end = topics.size(); i < end; ++i)
    if (topics[i].starts_with(prefix))
      topics.push_back(model::topic::connect(topics[i].substr(prefix.size())));
  topics.emplace_back(model::topic::wildcard_links);
}

} // namespace praetor::storage
