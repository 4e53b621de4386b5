#include "storage/state/peering/mesh_exports.hpp"

#include "storage/state/mesh/mesh_reads.hpp"
#include "storage/state/peering/addresses.hpp"

#include <algorithm>

namespace praetor::storage {
namespace mesh_export {
namespace {

using model::entry_kind;

// Maps folded service names to their spelling.
using service_names = std::map<std::string, std::string>;

// The wildcard stands for the services in the mesh, which have virtual IPs.
service_names expanded(const mesh_table& mesh, const export_list& exports) {
  auto names = exports.named;
  if (exports.has_wildcard)
    mesh.virtual_ips.records().each("", [&](auto&, auto& record) {
      // This also skips the records of imported services.
      if (auto key = model::fold(record->service);
          model::is_plain_server_name(key))
        names.emplace(key, record->service);
      return true;
    });
  return names;
}

// The names whose discovery chains may end at the service.
service_names chain_starts(const mesh_table& mesh, const std::string& service) {
  service_names names = {{model::fold(service), service}};
  for (auto kind : {entry_kind::service_router, entry_kind::service_splitter,
                    entry_kind::service_resolver})
    for (const auto& entry : mesh.list(kind))
      names.emplace(model::fold(entry->name), entry->name);
  return names;
}

struct exported_chain {
  std::string protocol;
  model::peer_entrance at_gateway;
  std::vector<model::peer_entrance> at_targets;
};

// As in Consul, failover does not apply to the traffic of peers.
result<exported_chain> compile(const mesh_table& mesh,
                               const std::string& service,
                               const std::string& peer,
                               const std::string& datacenter) {
  PRAETOR_ASSERT(mesh.authority());
  auto domain = mesh.authority()->trust_domain();
  auto chain = model::compile_chain({.service = service,
                                     .datacenter = datacenter,
                                     .own_datacenter = datacenter,
                                     .trust_domain = domain,
                                     .follows_peers = true},
                                    mesh);
  if (!chain)
    return chain.failure();
  const bool is_http = model::is_http_like(chain->protocol);
  auto sni = model::exported_sni(service, peer, domain);
  exported_chain exported{
      is_http ? chain->protocol : "tcp", {peer, sni, service, {}, is_http}, {}};
  for (const auto& [key, node] : chain->nodes) {
    const auto* resolver = std::get_if<model::chain_resolver>(&node.what);
    if (resolver == nullptr)
      continue;
    const auto& target = chain->targets.at(resolver->target);
    if (!target.peer.empty() || target.datacenter != datacenter ||
        target.external)
      return bad_input("its discovery chain leaves this datacenter");
    auto forwarded =
        model::forwarded_sni(target.service, target.subset, peer, domain);
    if (!model::is_plain_server_name(sni) ||
        !model::is_plain_server_name(forwarded))
      return bad_input("a service name is not valid in a TLS server name");
    exported.at_targets.push_back({peer, is_http ? forwarded : sni,
                                   target.service, target.subset, is_http});
  }
  return exported;
}

// Clients accept both the gateway and the targets, so that they keep working
// while a change of the protocol is on its way to them.
std::string proxy_config(const exported_chain& chain, const std::string& domain,
                         const std::string& datacenter) {
  PRAETOR_ASSERT(model::is_plain_server_name(chain.at_gateway.sni));
  const auto& end = chain.at_gateway.is_forwarded || chain.at_targets.empty()
                        ? chain.at_gateway
                        : chain.at_targets.front();
  return std::string("{\"") + model::peer_sni_key + "\":\"" +
         chain.at_gateway.sni + "\",\"" + model::peer_identities_key +
         R"(":["spiffe://)" + domain + "/ns/default/dc/" + datacenter +
         "/svc/" + end.service + "\",\"" +
         model::mesh_gateway_uri(domain, datacenter) + R"("],"protocol":")" +
         chain.protocol + "\"}";
}

model::service_entry as_proxy(model::service_entry gateway,
                              const std::string& service,
                              const std::string& config) {
  PRAETOR_ASSERT(gateway.service->kind == "mesh-gateway");
  auto proxy = std::make_shared<model::service>();
  proxy->node = gateway.service->node;
  proxy->kind = "connect-proxy";
  proxy->name = service + "-sidecar-proxy";
  proxy->id = proxy->name + "-" + gateway.service->id;
  proxy->address = gateway.service->address;
  proxy->tagged_addresses = gateway.service->tagged_addresses;
  proxy->port = gateway.service->port;
  proxy->weights = gateway.service->weights;
  proxy->proxy.edit()->destination_name = service;
  proxy->proxy.edit()->config_json = config;
  gateway.service = std::move(proxy);
  return gateway;
}

// A peer cannot claim this cluster's trust domain. It shares that of an older
// peer, as the datacenters of a federation do, only with that peer's roots.
model::trust_bundle trusted_part(model::trust_bundle bundle,
                                 const std::string& own_domain,
                                 const std::vector<model::mesh_peer>& older) {
  if (!model::is_plain_server_name(bundle.trust_domain) ||
      model::equal_folded(bundle.trust_domain, own_domain))
    return {};
  for (const auto& other : older)
    if (other.bundle.trust_domain == bundle.trust_domain)
      std::erase_if(bundle.roots, [&](auto& root) {
        return std::ranges::count(other.bundle.roots, root) == 0;
      });
  return bundle;
}

void add_gateway_entrances(model::mesh_peers& found, const mesh_table& mesh,
                           const std::string& peer,
                           const std::string& datacenter) {
  auto exports = exports_to(mesh, peer);
  for (const auto& [key, service] : expanded(mesh, exports))
    if (auto chain = compile(mesh, service, peer, datacenter))
      found.entrances.insert(chain->at_gateway);
    else if (exports.named.contains(key))
      found.fault =
          "failed to export service: " + service + ": " + chain.failure().text;
}

void add_service_entrances(model::mesh_peers& found, const mesh_table& mesh,
                           const std::string& peer,
                           const model::read_query& query) {
  auto exports = exports_to(mesh, peer);
  for (const auto& [key, start] : chain_starts(mesh, query.name)) {
    if (!exports.has_wildcard && !exports.named.contains(key))
      continue;
    // The mesh gateways report a chain that cannot be exported.
    if (auto chain = compile(mesh, start, peer, query.responder->datacenter))
      for (auto& entrance : chain->at_targets)
        if (model::equal_folded(entrance.service, query.name)) {
          entrance.service = query.name;
          found.entrances.insert(entrance);
        }
  }
}

} // namespace
} // namespace mesh_export

export_list exports_to(const mesh_table& mesh, const std::string& peer) {
  export_list exports;
  const auto* entry = mesh.body<model::exported_services>(
      model::entry_kind::exported_services, model::default_partition);
  if (entry == nullptr)
    return exports;
  for (const auto& service : entry->services) {
    if (std::ranges::none_of(service.consumers, [&](auto& consumer) {
          return consumer.peer == peer;
        }))
      continue;
    if (service.name == model::any_service)
      exports.has_wildcard = true;
    else
      exports.named.emplace(model::fold(service.name), service.name);
  }
  return exports;
}

mesh_export_result mesh_exports(const state& from, const std::string& peer,
                                const std::string& datacenter) {
  using namespace mesh_export;
  const auto& mesh = mesh_of(from);
  auto services = expanded(mesh, exports_to(mesh, peer));
  std::erase_if(services, [&](auto& service) {
    return !mesh.virtual_ips.find(service.second) &&
           gateway_instances(from, model::entry_kind::terminating_gateway,
                             service.second)
               .empty();
  });
  if (services.empty() || !mesh.authority())
    return {};
  auto gateways = mesh_gateway_entries(from.catalog);
  if (gateways.empty())
    return {.errors = {"no mesh gateway is registered"}};
  mesh_export_result exported;
  for (const auto& [key, service] : services)
    if (auto chain = mesh_export::compile(mesh, service, peer, datacenter)) {
      auto config =
          proxy_config(*chain, mesh.authority()->trust_domain(), datacenter);
      for (const auto& gateway : gateways)
        exported.proxies.push_back(as_proxy(gateway, service, config));
    } else {
      exported.errors.push_back(service + ": " + chain.failure().text);
    }
  return exported;
}

model::mesh_peers find_mesh_peers(const state& from,
                                  const model::read_query& query) {
  const auto& mesh = mesh_of(from);
  auto peers = all_peers(from);
  model::mesh_peers found;
  if (!from.peerings || !mesh.authority())
    return found;
  // A gateway with outdated configuration may still forward requests after the
  // last peering is deleted, or after the service changes from HTTP to TCP.
  found.expects_gateways = true;
  std::ranges::stable_sort(peers, {},
                           [](auto& data) { return data->peering->created; });
  for (const auto& data : peers) {
    const auto& peering = *data->peering;
    if (peering.state == model::peering_state::terminated)
      continue;
    model::mesh_peer peer{.name = peering.name};
    if (data->bundle)
      peer.bundle = mesh_export::trusted_part(
          *data->bundle, mesh.authority()->trust_domain(), found.peers);
    if (data->bundle && peer.bundle.roots.empty())
      found.fault =
          "failed to trust peer: " + peer.name +
          ": its trust domain is not valid, or belongs to another cluster";
    if (!query.for_gateway) {
      mesh_export::add_service_entrances(found, mesh, peer.name, query);
    } else {
      peer.server_name = peering.peer_server_name;
      peer.server_addresses = peering.manual_addresses.empty()
                                  ? peering.server_addresses
                                  : peering.manual_addresses;
      mesh_export::add_gateway_entrances(found, mesh, peer.name,
                                         query.responder->datacenter);
    }
    found.peers.push_back(std::move(peer));
  }
  return found;
}

modify_index mesh_peers_index(const state& from,
                              const model::read_query& query) {
  if (!from.peerings)
    return 0;
  const auto& mesh = mesh_of(from);
  const bool is_gateway = query.for_gateway;
  return std::max({from.peerings->changed, mesh.entries_changed(),
                   is_gateway ? mesh.virtual_ips.changed() : 0});
}

} // namespace praetor::storage
