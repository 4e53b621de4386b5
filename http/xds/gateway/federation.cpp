#include "http/xds/gateway/federation.hpp"

#include "protocol/gossip/gateway_address.hpp"
#include "protocol/model/mesh/federation_state.hpp"

#include <algorithm>

namespace praetor::http::xds {
namespace {

// Health updates travel over these very connections, so an outdated status must
// not close the last path.
void keep_one_path_open(std::map<std::string, instances>& clusters) {
  for (auto& [name, endpoints] : clusters)
    if (std::ranges::none_of(endpoints, &instance::is_healthy))
      for (auto& endpoint : endpoints)
        endpoint.is_healthy = true;
}

void add_local_servers(mesh& source, federation_targets& targets) {
  auto name_of = [&](const std::string& node) {
    return gossip::server_name_of(
        {.datacenter = source.site.datacenter, .node = node},
        source.site.domain);
  };
  targets.local_pattern = name_of("*");
  for (const auto& server :
       source.read("/v1/health/service/consul", read_servers, list_servers)) {
    targets.local_servers[name_of(server.node)].push_back(server.endpoint);
    targets.local_servers[name_of(gossip::any_server)].push_back(
        server.endpoint);
  }
  keep_one_path_open(targets.local_servers);
}

// The local servers answer this query. A forwarded one would need this gateway.
void add_stored_gateways(mesh& source, federation_targets& targets) {
  for (const auto& [datacenter, all, exposing] : source.read(
           "/v1/internal/federation-states/mesh-gateways", read_federation)) {
    if (datacenter == source.site.datacenter)
      continue;
    targets.gateways[datacenter] = all;
    auto suffix = gossip::server_name_of({.datacenter = datacenter, .node = ""},
                                         source.site.domain);
    targets.remote_servers[suffix.substr(1)] = exposing;
  }
  keep_one_path_open(targets.remote_servers);
}

} // namespace

federation_targets find_federation_targets(plan& gateway) {
  auto& source = gateway.mesh;
  federation_targets targets;
  const auto& meta = or_empty(gateway.registration.instance.meta);
  if (auto flag = meta.find(model::wan_federation_meta);
      flag != meta.end() && flag->second == "1") {
    add_local_servers(source, targets);
    add_stored_gateways(source, targets);
    if (targets.local_servers.empty())
      gateway.complain(
          "failed to expose the servers: the gateway's ACL token needs "
          "service:read on consul and node:read on the servers");
  }
  for (const auto& datacenter :
       source.read("/v1/catalog/datacenters", read_names))
    if (datacenter != source.site.datacenter &&
        !targets.gateways.contains(datacenter))
      targets.gateways[datacenter] = source.gateways_of(datacenter);
  return targets;
}

} // namespace praetor::http::xds
