// The members of `mesh` that find the way to the services of peers.

#include "http/record_path.hpp"
#include "http/uri.hpp"
#include "http/xds/mesh.hpp"
#include "http/xds/read_json.hpp"
#include "protocol/base/ip_address.hpp"
#include "protocol/model/peering/mesh_peers.hpp"
#include "protocol/model/query.hpp"

namespace praetor::http::xds {
namespace {

std::string imported_proxies_question(const model::chain_target& where) {
  return "/v1/health/connect/" + encode_name(where.service) +
         "?peer=" + encode_query(where.peer);
}

// The peer has written this, so no value can be trusted.
const settings& imported_config(mesh& all, const model::chain_target& where) {
  return all.read(imported_proxies_question(where), read_first_config,
                  first_config);
}

} // namespace

const model::mesh_peer* trusted_peer(const model::mesh_peers& peers,
                                     const std::string& name) {
  for (const auto& peer : peers.peers)
    if (equals_ignoring_case(peer.name, name) && !peer.bundle.roots.empty())
      return &peer;
  return nullptr;
}

const model::mesh_peers& mesh::peers_of(const std::string& service,
                                        bool is_gateway) {
  return read("/v1/internal/mesh-peers/" + encode_name(service) +
                  (is_gateway ? "?gateway" : ""),
              read_peers, need::certain);
}

const model::intention_upstream_list& mesh::imported_upstreams() {
  return read("/v1/internal/imported-upstreams", read_upstreams);
}

const chain* mesh::chain_to_peer(const std::string& service,
                                 const std::string& peer) {
  const auto* ca = trusted_peer(peers_of(""), peer);
  const model::chain_target target{
      .service = service,
      .name = service + ".default." + peer + ".external." +
              (ca ? ca->bundle.trust_domain : "unknown.consul"),
      .peer = peer};
  auto protocol = imported_config(*this, target).text("protocol");
  auto& direct = peer_chains_.emplace_front(direct_chain(target));
  direct.service = service;
  direct.protocol = has_requests(protocol) ? protocol : "tcp";
  return &direct;
}

way mesh::way_to_peer(const model::chain_target& where) {
  // No certificate has this name, so no server passes for the peer's.
  way closed{.uris = {"spiffe://unavailable.invalid"}};
  const auto& config = imported_config(*this, where);
  way found{.sni = config.text(model::peer_sni_key),
            .peer = trusted_peer(peers_of(""), where.peer)};
  if (!found.peer || !model::is_plain_server_name(found.sni) ||
      !found.sni.ends_with(".external." + found.peer->bundle.trust_domain))
    return closed;
  auto prefix = "spiffe://" + found.peer->bundle.trust_domain + "/";
  for (const auto& uri : elements_of(config.value(model::peer_identities_key)))
    if (uri.is_string() && uri.get_string().starts_with(prefix))
      found.uris.emplace_back(uri.get_string());
  if (found.uris.empty())
    return closed;
  found.places = places(imported_proxies_question(where), {});
  std::erase_if(found.places, [](auto& gateway) {
    return !is_network_host(gateway.address);
  });
  for (auto& gateway : found.places)
    gateway.is_gateway = true;
  return found;
}

bool is_network_host(const std::string& address) {
  return parse_ip_address(address) ||
         model::is_plain_server_name(model::fold(address));
}

} // namespace praetor::http::xds
