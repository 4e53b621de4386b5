#pragma once

// What proxies need to know about cluster peers, and the names that proxies and
// servers must agree on.

#include "protocol/model/peering/peering.hpp"

#include <set>

namespace praetor::model {

struct mesh_peer {
  std::string name;
  trust_bundle bundle; // without roots if the peer is not trusted
  // For mesh gateways, if this cluster dials the peer:
  std::string server_name;
  std::vector<std::string> server_addresses;
};

/// A TLS server name under which a proxy accepts the traffic of one peer.
struct peer_entrance {
  std::string peer;
  std::string sni;
  std::string service;
  std::string subset;
  bool is_forwarded = false; // a mesh gateway terminates TLS to route requests
  auto operator<=>(const peer_entrance&) const = default;
};

/// The result of `query_kind::mesh_peers`.
struct mesh_peers {
  std::vector<mesh_peer> peers; // the oldest first
  std::set<peer_entrance> entrances;
  /// Whether mesh gateways may call the service on behalf of a peer.
  bool expects_gateways = false;
  /// Why a mesh gateway cannot serve all exports, or empty.
  std::string fault;
};

// The keys in the `Proxy.Config` of an imported proxy.
inline constexpr const char* peer_sni_key = "peer_sni";
inline constexpr const char* peer_identities_key = "peer_spiffe_ids";

/// Requests the leaf certificate of mesh gateways. No service can have a
/// certificate under this name, because it contains a slash.
inline constexpr const char* mesh_gateway_leaf = "gateway/mesh";

inline std::string mesh_gateway_uri(const std::string& trust_domain,
                                    const std::string& datacenter) {
  return "spiffe://" + trust_domain + "/gateway/mesh/dc/" + datacenter;
}

/// Whether the text is a lower-case name without wildcards, which needs no
/// escaping in a URI or in JSON.
bool is_plain_server_name(std::string_view text);

/// The name under which a peer calls an exported service.
std::string exported_sni(const std::string& service, const std::string& peer,
                         const std::string& trust_domain);
/// The name under which a mesh gateway forwards the requests of a peer.
std::string forwarded_sni(const std::string& service, const std::string& subset,
                          const std::string& peer,
                          const std::string& trust_domain);

} // namespace praetor::model
