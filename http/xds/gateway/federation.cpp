#include "http/xds/gateway/federation.hpp"

#include "protocol/gossip/gateway_address.hpp"
#include "protocol/model/mesh/federation_state.hpp"

#include <algorithm>

namespace praetor::http::xds {
namespace {

bool has_federation_meta(const boost::json::value& service) {
  return text_of(member_of(service, "Meta"), model::wan_federation_meta) == "1";
}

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
        {.datacenter = source.agent.datacenter, .node = node},
        source.agent.domain);
  };
  targets.local_pattern = name_of("*");
  for (const auto& entry :
       elements_of(source.json("/v1/health/service/consul"))) {
    auto server = read_instance(entry, false, false);
    targets.local_servers[name_of(text_of(member_of(entry, "Node"), "Node"))]
        .push_back(server);
    targets.local_servers[name_of(gossip::any_server)].push_back(server);
  }
  keep_one_path_open(targets.local_servers);
}

// The local servers answer this query. A forwarded one would need this gateway.
void add_stored_gateways(mesh& source, federation_targets& targets) {
  const auto* stored =
      source.json("/v1/internal/federation-states/mesh-gateways").if_object();
  if (stored == nullptr)
    return;
  for (const auto& [key, entries] : *stored) {
    const std::string datacenter(key);
    if (datacenter == source.agent.datacenter)
      continue;
    auto& all = targets.gateways[datacenter];
    auto suffix = gossip::server_name_of({.datacenter = datacenter, .node = ""},
                                         source.agent.domain);
    auto& exposing = targets.remote_servers[suffix.substr(1)];
    for (const auto& entry : elements_of(entries)) {
      all.push_back(read_instance(entry, false, true));
      if (has_federation_meta(member_of(entry, "Service")))
        exposing.push_back(all.back());
    }
  }
  keep_one_path_open(targets.remote_servers);
}

} // namespace

federation_targets find_federation_targets(plan& gateway) {
  auto& source = gateway.mesh;
  federation_targets targets;
  if (has_federation_meta(gateway.registration)) {
    add_local_servers(source, targets);
    add_stored_gateways(source, targets);
    if (targets.local_servers.empty())
      gateway.complain(
          "failed to expose the servers: the gateway's ACL token needs "
          "service:read on consul and node:read on the servers");
  }
  for (const auto& name : elements_of(source.json("/v1/catalog/datacenters"))) {
    if (!name.is_string())
      continue;
    const std::string datacenter(name.get_string());
    if (datacenter != source.agent.datacenter &&
        !targets.gateways.contains(datacenter))
      targets.gateways[datacenter] = source.gateways_of(datacenter);
  }
  return targets;
}

} // namespace praetor::http::xds
