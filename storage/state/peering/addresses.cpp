#include "storage/state/peering/addresses.hpp"

#include "protocol/health/wording.hpp"
#include "protocol/peering/token.hpp"
#include "storage/state/catalog/member_catalog.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

std::string gateway_dial_address(const model::service_entry& gateway,
                                 bool is_wan) {
  model::service_address best{gateway.service->address, gateway.service->port};
  if (auto& tagged = gateway.service->tagged_addresses;
      is_wan && tagged && tagged->contains("wan")) {
    auto& wan = tagged->at("wan");
    best = {wan.address, wan.port != 0 ? wan.port : best.port};
  }
  if (auto& tagged = gateway.node->tagged_addresses; best.address.empty())
    best.address = is_wan && tagged && tagged->contains("wan")
                       ? tagged->at("wan")
                       : gateway.node->address;
  return health::join_host_port(best.address, std::to_string(best.port));
}

// One malformed registration must not make the peer reject the whole list.
void add_dial_address(std::vector<std::string>& addresses,
                      const std::string& address) {
  if (addresses.size() < peering::addresses_max &&
      peering::check_addresses({}, {address}))
    addresses.push_back(address);
}

std::string server_peering_port(const model::service& server) {
  return server.meta && server.meta->contains("grpc_tls_port")
             ? server.meta->at("grpc_tls_port")
             : std::to_string(default_peering_port);
}

std::string server_wan_peering_address(const model::service_entry& server) {
  if (const auto& meta = server.service->meta;
      meta && meta->contains(peering_address_tag))
    return meta->at(peering_address_tag);
  const auto& tagged = server.node->tagged_addresses;
  return health::join_host_port(tagged && tagged->contains("wan")
                                    ? tagged->at("wan")
                                    : server.node->address,
                                server_peering_port(*server.service));
}

} // namespace

bool peers_through_gateways(const state& from) {
  auto* mesh = mesh_of(from).body<model::mesh_config>(model::entry_kind::mesh,
                                                      model::mesh_settings);
  return mesh && mesh->peering && mesh->peering->peer_through_mesh_gateways;
}

model::entry_list mesh_gateway_entries(const catalog_table& catalog) {
  model::entry_list gateways;
  for (auto& instance : catalog.instances_of_kind("mesh-gateway"))
    gateways.push_back(catalog.entry_of(instance));
  return gateways;
}

std::string server_peering_address(const catalog_table& catalog,
                                   const std::string& node) {
  auto server = server_instance(catalog, node);
  if (!server)
    return {};
  auto host = catalog.node(node);
  PRAETOR_ASSERT(host);
  return health::join_host_port(host->address, server_peering_port(*server));
}

std::vector<std::string> advertised_peering_addresses(const state& from) {
  std::vector<std::string> addresses;
  if (peers_through_gateways(from))
    for (auto& gateway : mesh_gateway_entries(from.catalog))
      add_dial_address(addresses, gateway_dial_address(gateway, true));
  else
    for (auto& server : server_instances(from.catalog))
      add_dial_address(
          addresses, server_wan_peering_address(from.catalog.entry_of(server)));
  return addresses;
}

std::vector<std::string> peering_reconnect_addresses(const state& from) {
  auto addresses = advertised_peering_addresses(from);
  if (peers_through_gateways(from))
    return addresses;
  for (auto& server : server_instances(from.catalog))
    if (auto lan = server_peering_address(from.catalog, server->node);
        std::ranges::count(addresses, lan) == 0)
      add_dial_address(addresses, lan);
  return addresses;
}

std::vector<std::string> dial_addresses(const state& from,
                                        const model::peering& record) {
  PRAETOR_ASSERT(record.is_dialer());
  std::vector<std::string> addresses;
  if (peers_through_gateways(from))
    for (auto& gateway : mesh_gateway_entries(from.catalog))
      add_dial_address(addresses, gateway_dial_address(gateway, false));
  auto& direct = record.manual_addresses.empty() ? record.server_addresses
                                                 : record.manual_addresses;
  addresses.insert(addresses.end(), direct.begin(), direct.end());
  return addresses;
}

} // namespace praetor::storage
