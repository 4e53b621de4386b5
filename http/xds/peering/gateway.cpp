// What a mesh gateway does for cluster peering.

#include "http/xds/chain_details.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/gateway/by_name.hpp"
#include "http/xds/peering/peering.hpp"
#include "http/xds/routes.hpp"
#include "protocol/health/wording.hpp"
#include "protocol/model/peering/mesh_peers.hpp"
#include "protocol/model/query.hpp"

#include <charconv>

namespace praetor::http::xds {
namespace peering_gateway {
namespace {

using protobuf::message;

// Filter chains by server name. Envoy rejects a listener with duplicates, and
// peers choose some of the names, so the first use of a name wins.
using named_chains = std::map<std::string, message>;

constexpr const char* gateway_certificate = "leaf:gateway/mesh";
constexpr std::uint16_t default_peering_port = 8503;

instances proxies_for_peers(plan& to, const model::chain_target& target) {
  // The query for a chain may be ahead of the query for the exports.
  if (target.datacenter != to.mesh.site.datacenter)
    return {};
  return to.mesh.proxies_of(target);
}

// TLS ends at the service's proxy, which authenticates the client.
message pass_export(plan& to, const chain& exported, const std::string& peer) {
  const auto* end = exported.resolver_at(exported.start);
  if (end == nullptr)
    return {};
  const auto& target = exported.targets.at(end->target);
  auto name = "exported~" + target.name;
  add_cluster(to, passthrough_gateway_cluster(to, name,
                                              proxies_for_peers(to, target),
                                              resolver_of(to.mesh, target)));
  return forward_connections(to, name,
                             "mesh_gateway_local_peered." + exported.service +
                                 ".default." + peer);
}

// The virtual host sets the header after the routes have made their changes, so
// a service-router cannot forge it.
constexpr const char* client_identity_format =
    "By=%DOWNSTREAM_LOCAL_URI_SAN%;Hash=%DOWNSTREAM_PEER_FINGERPRINT_256%;"
    "URI=%DOWNSTREAM_PEER_URI_SAN%";

// TLS ends here, because the peer does not know our routers and splitters.
message route_export(plan& to, chain exported, const model::mesh_peer& peer) {
  const auto* leaf =
      to.mesh.identity_of(model::mesh_gateway_leaf, mesh::need::optional);
  auto fault = leaf == nullptr ? "the gateway's ACL token needs mesh:write"
               : to.safeguards.inbound_fault.empty()
                   ? to.safeguards.outbound_fault
                   : to.safeguards.inbound_fault;
  if (leaf == nullptr || !fault.empty()) {
    to.fail_closed(fault, "peers cannot call HTTP services");
    return {};
  }
  add_certificate(to, gateway_certificate, *leaf);
  for (const auto* end : exported.resolvers()) {
    auto& target = exported.targets.at(end->target);
    auto sni = model::forwarded_sni(target.service, target.subset, peer.name,
                                    to.mesh.trust()->trust_domain);
    // The suffix keeps clients from selecting this cluster by their SNI.
    target.name = "exported~" + sni;
    auto proxies = proxies_for_peers(to, target);
    auto wanted =
        gateway_cluster(to, target.name, proxies, resolver_of(to.mesh, target));
    wanted.protocol = exported.protocol;
    wanted.tls =
        mutual_tls_client(to.safeguards.outgoing, sni,
                          {to.mesh.uri_of(target.datacenter, target.service)},
                          own_roots, gateway_certificate);
    add_cluster(to, wanted);
  }
  auto name =
      "mesh_gateway_local_peered." + exported.service + ".default." + peer.name;
  const model::header_modifiers client{
      .set = {{client_certificate_header, client_identity_format}}};
  auto host = virtual_host(
      name, {"*"}, upstream_routes(to.mesh, exported, exported.protocol),
      {.request = {&client}});
  return forward_external_requests(to, name, host, {})
      .embed(envoy::filter_chain::transport_socket,
             mutual_tls_server(to, gateway_certificate,
                               {.roots = add_peer_roots(to, peer)}));
}

void add_exports(plan& to, const model::mesh_peers& peers,
                 named_chains& chains) {
  for (const auto& entrance : peers.entrances) {
    const auto* peer = trusted_peer(peers, entrance.peer);
    const auto* exported = to.mesh.chain_of(entrance.service);
    if (peer && exported != nullptr)
      chains.emplace(entrance.sni,
                     entrance.is_forwarded
                         ? route_export(to, *exported, *peer)
                         : pass_export(to, *exported, peer->name));
  }
}

void add_exit(plan& to, const std::string& server_name, const std::string& name,
              const instances& endpoints, named_chains& chains) {
  auto wanted = gateway_cluster(to, name, endpoints);
  wanted.extra_fields = remote_keepalive(to);
  add_cluster(to, wanted);
  chains.emplace(server_name, forward_connections(to, name, name));
}

// For sidecars in the mode "local". All services of a peer have the same
// gateways and the same suffix in their server names.
void add_imports(plan& to, const std::string& peer, named_chains& chains) {
  bool has_exit = false;
  for (const auto& service : to.mesh.imported_upstreams()) {
    if (service.peer != peer)
      continue;
    // Following all services leaves no gap when the first one is withdrawn.
    auto path = to.mesh.way_to_peer({.service = service.name, .peer = peer});
    if (has_exit || !path.peer)
      continue;
    auto suffix = path.sni.rfind(
        ".default.default.",
        path.sni.rfind(".external." + path.peer->bundle.trust_domain));
    has_exit = suffix != std::string::npos;
    if (has_exit)
      add_exit(to, "*" + path.sni.substr(suffix),
               "mesh_gateway_remote_peered." + peer, path.places, chains);
  }
}

std::uint16_t port_or(const std::string& text, std::uint16_t port) {
  std::from_chars(text.data(), text.data() + text.size(), port);
  return port;
}

// Any server accepts a peering stream, and relays it to the leader.
void add_local_servers(plan& to, named_chains& chains) {
  instances servers;
  for (const auto& server : to.mesh.read("/v1/health/service/consul?passing",
                                         read_servers, list_servers))
    servers.push_back({server.node_address,
                       port_or(server.grpc_tls_port, default_peering_port)});
  if (servers.empty())
    to.complain("PeerThroughMeshGateways: found no servers; the gateway's ACL "
                "token needs service:read on consul, and node:read");
  auto name = model::fold("server." + to.mesh.site.datacenter + ".peering." +
                          to.mesh.trust()->trust_domain);
  add_cluster(to, gateway_cluster(to, name, servers));
  chains.emplace(
      name, forward_connections(to, name, "mesh_gateway_local_peering_server"));
}

void add_remote_servers(plan& to, const model::mesh_peer& peer,
                        named_chains& chains) {
  auto name = model::fold(peer.server_name);
  // A peering token must not attract the gateway's other traffic.
  if (!model::is_plain_server_name(name) || !name.starts_with("server.") ||
      name.find(".peering.") != name.find('.', name.find('.') + 1) ||
      name.find(".peering.") == std::string::npos ||
      name.ends_with(to.mesh.trust()->trust_domain))
    return;
  instances servers;
  for (const auto& address : peer.server_addresses)
    if (auto parts = health::split_host_port(address);
        parts && is_network_host(parts->host))
      servers.push_back(
          {parts->host, port_or(parts->port, default_peering_port)});
  add_exit(to, name, "mesh_gateway_remote_peering_servers." + peer.name,
           servers, chains);
}

} // namespace
} // namespace peering_gateway

protobuf::message peering_gateway_chains(plan& to) {
  using namespace peering_gateway;
  const auto& peers = to.mesh.peers_of(to.service, true);
  to.complain(peers.fault);
  const bool carries_streams =
      or_empty(to.mesh.mesh_entry().peering).peer_through_mesh_gateways;
  named_chains chains;
  add_exports(to, peers, chains);
  if (carries_streams)
    add_local_servers(to, chains);
  for (const auto& peer : peers.peers) {
    add_imports(to, peer.name, chains);
    if (carries_streams)
      add_remote_servers(to, peer, chains);
  }
  protobuf::message fields;
  for (const auto& [name, filters] : chains)
    fields.merge(for_server_name(name, filters));
  return fields;
}

} // namespace praetor::http::xds
