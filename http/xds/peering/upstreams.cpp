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

std::string imported_proxies_question(const destination& where) {
  return "/v1/health/connect/" + encode_name(where.service) +
         "?peer=" + encode_query(where.peer);
}

// The peer has written this, so no value can be trusted.
const boost::json::value& imported_config(mesh& all, const destination& where) {
  static const boost::json::value none;
  auto proxies = elements_of(all.json(imported_proxies_question(where)));
  if (proxies.empty())
    return none;
  return member_of(member_of(member_of(proxies.front(), "Service"), "Proxy"),
                   "Config");
}

} // namespace

std::optional<peer_authority> trusted_peer(const boost::json::value& peers,
                                           const std::string& name) {
  for (const auto& peer : elements_of(member_of(peers, "Peers")))
    if (equals_ignoring_case(text_of(peer, "Name"), name) &&
        !text_of(peer, "RootPEM").empty())
      return peer_authority{text_of(peer, "Name"), text_of(peer, "TrustDomain"),
                            text_of(peer, "RootPEM")};
  return {};
}

const boost::json::value& mesh::peers_of(const std::string& service,
                                         bool is_gateway) {
  return json("/v1/internal/mesh-peers/" + encode_name(service) +
                  (is_gateway ? "?gateway" : ""),
              need::certain);
}

const chain* mesh::chain_to_peer(const std::string& service,
                                 const std::string& peer) {
  auto ca = trusted_peer(peers_of(""), peer);
  const destination target{.name = service + ".default." + peer + ".external." +
                                   (ca ? ca->trust_domain : "unknown.consul"),
                           .service = service,
                           .peer = peer};
  auto protocol = text_of(imported_config(*this, target), "protocol");
  auto& direct = peer_chains_.emplace_front();
  direct.service = service;
  direct.protocol = has_requests(protocol) ? protocol : "tcp";
  direct.start = service;
  direct.nodes[service] = resolver{0, service, {}};
  direct.destinations[service] = target;
  return &direct;
}

way mesh::way_to_peer(const destination& where) {
  // No certificate has this name, so no server passes for the peer's.
  way closed{.uris = {"spiffe://unavailable.invalid"}};
  const auto& config = imported_config(*this, where);
  way found{.sni = text_of(config, model::peer_sni_key),
            .peer = trusted_peer(peers_of(""), where.peer)};
  if (!found.peer || !model::is_plain_server_name(found.sni) ||
      !found.sni.ends_with(".external." + found.peer->trust_domain))
    return closed;
  auto prefix = "spiffe://" + found.peer->trust_domain + "/";
  for (const auto& uri :
       elements_of(member_of(config, model::peer_identities_key)))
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
