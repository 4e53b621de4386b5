#include "storage/state/mesh_reads.hpp"

#include "protocol/base/duration.hpp"
#include "storage/state/peering/mesh_exports.hpp"
#include "storage/state/peering/table.hpp"
#include "storage/state/virtual_ips/reads.hpp"

#include <algorithm>
#include <set>

namespace praetor::storage {

using model::entry_kind;
using model::query_kind;
using model::read_query;

namespace {

constexpr auto consul_service = "consul";

// A service named in a gateway's entry, and the link to it, whose own service
// name is still empty.
struct named_link {
  std::string service;
  model::gateway_link link;
};

std::vector<named_link> named_links(const model::config_entry& gateway) {
  PRAETOR_ASSERT(!model::name_of(kind_of(gateway)).empty());
  std::vector<named_link> found;
  model::gateway_link link;
  link.gateway = gateway.name;
  link.kind = model::name_of(kind_of(gateway));
  link.created = link.modified = gateway.linked;
  if (auto* out = std::get_if<model::terminating_gateway>(&gateway.body)) {
    for (std::size_t i = 0; out->services && i < out->services->size(); ++i) {
      auto& one = (*out->services)[i];
      link.ca_file = one.ca_file;
      link.cert_file = one.cert_file;
      link.key_file = one.key_file;
      link.sni = one.sni;
      found.push_back({one.name, link});
    }
    return found;
  }
  auto& listeners = std::get<model::ingress_gateway>(gateway.body).listeners;
  for (std::size_t i = 0; listeners && i < listeners->size(); ++i) {
    auto& listener = (*listeners)[i];
    link.port = listener.port;
    link.protocol = listener.protocol;
    for (std::size_t n = 0; listener.services && n < listener.services->size();
         ++n) {
      auto& one = (*listener.services)[n];
      link.hosts = one.hosts.value_or(std::vector<std::string>());
      found.push_back({one.name, link});
    }
  }
  return found;
}

bool has_wildcard(const model::config_entry& gateway) {
  auto all = named_links(gateway);
  return std::any_of(all.begin(), all.end(), [](auto& one) {
    return one.service == model::any_service;
  });
}

// The services that "*" stands for, which are all but proxies, gateways and
// Consul itself, each with the index of its first instance.
std::map<std::string, modify_index> usual_services(const state& from) {
  std::map<std::string, modify_index> found;
  from.catalog.each_service_from("", [&](auto&, auto& one) {
    if (!one->kind.empty() || one->name == consul_service)
      return true;
    auto& since = found.try_emplace(one->name, one->created).first->second;
    since = std::min(since, one->created);
    PRAETOR_ASSERT(since <= newest_index(from));
    return true;
  });
  return found;
}

bool has_destination(const model::config_entry_ptr& defaults) {
  return defaults &&
         std::get<model::service_defaults>(defaults->body).destination;
}

// A terminating gateway's wildcard also includes external destinations.
std::map<std::string, modify_index> wildcard_services(const state& from,
                                                      entry_kind gateway_kind) {
  auto services = usual_services(from);
  if (gateway_kind == entry_kind::terminating_gateway)
    for (auto& defaults : mesh_of(from).list(entry_kind::service_defaults))
      if (has_destination(defaults))
        services.try_emplace(defaults->name, defaults->created);
  return services;
}

// A wildcard in a listener includes only services with its protocol.
bool fits(const state& from, const model::gateway_link& link) {
  return link.protocol.empty() || !link.from_wildcard ||
         protocol_of(mesh_of(from), link.service) == link.protocol;
}

model::gateway_link_list links_of(const state& from,
                                  const model::config_entry& gateway) {
  model::gateway_link_list found;
  std::set<std::pair<std::string, int>> named;
  auto all = named_links(gateway);
  PRAETOR_ASSERT(all.empty() || all[0].link.gateway == gateway.name);
  for (auto one = all.rbegin(); one != all.rend(); ++one) {
    // Of a service named twice for one port, the last mention counts.
    if (one->service == model::any_service ||
        !named.emplace(model::fold(one->service), one->link.port).second)
      continue;
    found.push_back(one->link);
    found.back().service = one->service;
  }
  for (auto& one : all) {
    if (one.service != model::any_service)
      continue;
    for (auto& [service, since] : wildcard_services(from, kind_of(gateway))) {
      if (named.contains({model::fold(service), one.link.port}))
        continue;
      auto link = one.link;
      link.service = service;
      link.from_wildcard = true;
      link.created = link.modified = std::max(link.created, since);
      found.push_back(std::move(link));
    }
  }
  std::stable_sort(found.begin(), found.end(), [](auto& a, auto& b) {
    return std::pair(model::fold(a.service), a.port) <
           std::pair(model::fold(b.service), b.port);
  });
  return found;
}

model::config_entry_ptr gateway_named(const state& from,
                                      const std::string& name) {
  auto& mesh = mesh_of(from);
  auto found = mesh.find(entry_kind::ingress_gateway, name);
  return found ? found : mesh.find(entry_kind::terminating_gateway, name);
}

model::gateway_link_list find_links(const state& from,
                                    const read_query& query) {
  auto gateway = gateway_named(from, query.name);
  if (!gateway)
    return {};
  PRAETOR_ASSERT(gateway->linked <= mesh_of(from).links_changed());
  auto found = links_of(from, *gateway);
  std::erase_if(found, [&](auto& one) { return !fits(from, one); });
  if (query.kind == query_kind::gateway_dump)
    for (auto& link : found)
      for (auto& one : from.catalog.instances(link.service))
        link.instances.push_back(from.catalog.entry_of(one));
  return found;
}

// Whether the service is linked to the gateway. A wildcard links only services
// that are registered, and external destinations.
bool is_behind(const state& from, const model::config_entry& gateway,
               const std::string& service) {
  auto all = named_links(gateway);
  bool any = false;
  for (auto& one : all) {
    if (model::equal_folded(one.service, service))
      return true;
    any = any || one.service == model::any_service;
  }
  if (any && kind_of(gateway) == entry_kind::terminating_gateway &&
      has_destination(
          mesh_of(from).find(entry_kind::service_defaults, service)))
    return true;
  auto instances = any ? from.catalog.instances(service)
                       : std::vector<catalog_table::service_ptr>();
  return std::any_of(instances.begin(), instances.end(), [](auto& one) {
    return one->kind.empty() && one->name != consul_service;
  });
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

// A wildcard stands for the usual services, and a service that is named several
// times has the consumers of all its mentions.
model::exported_services find_exports(const state& from,
                                      const std::string& consumer) {
  auto entry = mesh_of(from).find(entry_kind::exported_services,
                                  model::default_partition);
  if (!entry)
    return {};
  std::map<std::string, std::set<std::string>> peers;
  auto add = [&](const std::string& service,
                 const model::exported_service& by) {
    for (auto& one : by.consumers)
      if (service != consul_service && !one.peer.empty() &&
          (consumer.empty() || one.peer == consumer))
        peers[service].insert(one.peer);
  };
  for (auto& one : std::get<model::exported_services>(entry->body).services) {
    if (one.name != model::any_service)
      add(one.name, one);
    else
      for (auto& [service, since] : usual_services(from))
        add(service, one);
  }
  model::exported_services found;
  for (auto& [service, all] : peers) {
    auto& added = found.services.emplace_back();
    added.name = service;
    for (auto& peer : all)
      added.consumers.push_back({"", peer, ""});
  }
  return found;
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

// Finds one intention by its id or by its ends, or all, or those for one
// destination.
model::intention_list find_intentions(const mesh_table& mesh,
                                      const read_query& query) {
  auto& destination = query.option("destination");
  if (!destination.empty()) {
    std::optional<model::intention_end> source;
    if (query.kind == query_kind::intention)
      source = model::parse_end(query.option("source"));
    return mesh.intentions_for(model::parse_end(destination), source);
  }
  if (query.kind == query_kind::intentions)
    return mesh.intentions();
  auto found = mesh.intention(query.name);
  return found ? model::intention_list{found} : model::intention_list();
}

model::intention_matches find_matches(const state& from,
                                      const read_query& query) {
  bool by_source = query.option("by") == "source";
  model::intention_matches found;
  auto& mesh = mesh_of(from);
  auto all = by_source ? mesh.intentions() : model::intention_list();
  for (auto& [key, name] : query.options) {
    if (key != "name" || found.contains(name))
      continue;
    auto end = model::parse_end(name);
    auto& matching = found[name];
    if (!by_source)
      matching = mesh.intentions_to(end);
    for (auto& one : all)
      if (matches(one->source, end))
        matching.push_back(one);
    if (query.option("sources") == "local")
      std::erase_if(matching,
                    [](auto& rule) { return !peer_of(rule->source).empty(); });
  }
  return found;
}

result<model::compiled_chain> find_chain(const state& from,
                                         const read_query& query) {
  auto& mesh = mesh_of(from);
  if (!mesh.authority())
    return fail(errc::unavailable, "no cluster ca config setup");
  model::chain_request asked;
  asked.service = query.name;
  asked.follows_peers = true;
  asked.datacenter = query.option("datacenter");
  asked.own_datacenter = query.option("own_datacenter");
  asked.trust_domain = mesh.authority()->trust_domain();
  asked.protocol = query.option("protocol");
  asked.mesh_gateway_mode = query.option("mesh_gateway_mode");
  if (auto timeout = parse_duration(query.option("connect_timeout")))
    asked.connect_timeout = *timeout;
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

bool is_of_mesh(query_kind kind) {
  return kind == query_kind::gateway_services ||
         kind == query_kind::intention_upstreams ||
         (kind >= query_kind::peerings &&
          kind <= query_kind::imported_upstreams) ||
         kind == query_kind::federation_states ||
         (kind >= query_kind::config_entry &&
          kind <= query_kind::exported_services &&
          kind != query_kind::ingress_service);
}

model::mesh_answer_ptr mesh_records(const state& from,
                                    const read_query& query) {
  PRAETOR_ASSERT(is_of_mesh(query.kind));
  auto& mesh = mesh_of(from);
  auto made = std::make_shared<model::mesh_answer>();
  switch (query.kind) {
  case query_kind::config_entry:
  case query_kind::config_entries:
    made->what = find_config_entries(from, query);
    // The list of all kinds is for replication, which needs no status.
    for (auto& entry : std::get<model::config_entry_list>(made->what))
      if (!query.name.empty() && has_conditions(kind_of(*entry)))
        made->conditions[entry] = conditions_of(*entry, mesh);
    break;
  case query_kind::intention:
  case query_kind::intentions:
    made->what = find_intentions(mesh, query);
    break;
  case query_kind::intention_match:
    made->what = find_matches(from, query);
    break;
  case query_kind::discovery_chain:
    made->what = find_chain(from, query);
    break;
  case query_kind::mesh_authority:
    made->what = mesh.authority();
    break;
  case query_kind::exported_services:
    made->what = find_exports(from, query.option("consumer"));
    break;
  case query_kind::federation_states:
    made->what = mesh.federation.states();
    break;
  case query_kind::intention_upstreams:
    made->what = intention_upstreams(mesh, query.name,
                                     query.option("default") == "allow");
    break;
  case query_kind::imported_upstreams:
    made->what = imported_upstreams(from);
    break;
  case query_kind::mesh_peers:
    made->what = find_mesh_peers(from, query);
    break;
  case query_kind::peerings:
    break;
  default:
    made->what = find_links(from, query);
  }
  return made;
}

modify_index mesh_index(const state& from, const read_query& query) {
  PRAETOR_ASSERT(is_of_mesh(query.kind));
  auto& mesh = mesh_of(from);
  auto& catalog = from.catalog;
  switch (query.kind) {
  case query_kind::config_entry:
  case query_kind::config_entries:
    return mesh.entries_changed();
  case query_kind::discovery_chain: {
    auto addresses = mesh.virtual_ips.find(query.name);
    return std::max(
        {mesh.entries_changed(),
         mesh.authority() ? mesh.authority()->created : 0,
         addresses ? addresses->modified : mesh.virtual_ips.changed()});
  }
  case query_kind::federation_states:
    return mesh.federation.changed();
  case query_kind::intention_upstreams:
    return std::max({mesh.entries_changed(), mesh.intentions_changed(),
                     mesh.virtual_ips.changed()});
  case query_kind::intention:
  case query_kind::intentions:
  case query_kind::intention_match:
    return mesh.intentions_changed();
  case query_kind::mesh_authority:
    return mesh.roots_changed();
  case query_kind::peerings:
    return peerings_of(from).changed;
  case query_kind::mesh_peers:
    return mesh_peers_index(from, query);
  case query_kind::imported_upstreams:
    return mesh.virtual_ips.changed();
  case query_kind::exported_services:
    return exports_all(mesh)
               ? std::max(mesh.entries_changed(), catalog.services_changed())
               : mesh.entries_changed();
  default:
    break;
  }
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
  for (auto kind :
       {entry_kind::ingress_gateway, entry_kind::terminating_gateway})
    for (auto& gateway : of.mesh->list(kind)) {
      concerned.insert(model::topic::service(model::fold(gateway->name)));
      if (has_wildcard(*gateway))
        concerned.insert(
            {model::topic::all_services, model::topic::all_config});
    }
  auto& topics = changes.topics;
  PRAETOR_ASSERT(first <= topics.size());
  bool told = std::any_of(topics.begin() + static_cast<std::ptrdiff_t>(first),
                          topics.end(),
                          [&](auto& one) { return concerned.contains(one); });
  if (told)
    topics.push_back(model::topic::gateways);
}

} // namespace praetor::storage
