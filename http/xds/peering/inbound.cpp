// How sidecars and terminating gateways accept the traffic of peers.

#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/peering.hpp"
#include "http/xds/envoy/tls.hpp"
#include "http/xds/gateway/by_name.hpp"
#include "http/xds/peering/peering.hpp"
#include "protocol/model/peering/mesh_peers.hpp"

#include <algorithm>

namespace praetor::http::xds {

using protobuf::message;

namespace {

// A local wildcard allows no peer. If it restricts local clients, it also
// denies the peer's clients that have no intention of their own.
std::vector<permission> intentions_of_peer(const std::vector<permission>& all,
                                           const std::string& peer) {
  auto selected = all;
  std::erase_if(selected, [&](auto& rule) { return rule.peer != peer; });
  auto wildcard = std::ranges::find_if(
      all, [](auto& rule) { return rule.peer.empty() && rule.source == "*"; });
  if (wildcard != all.end() &&
      (!wildcard->is_allowed || wildcard->depends_on_request()))
    selected.push_back(deny_everybody.front());
  return selected;
}

} // namespace

// The SPIFFE validator requires that a certificate's first URI, which logs and
// extensions use, is in the peer's trust domain.
std::string add_peer_roots(plan& to, const model::mesh_peer& peer) {
  auto name = "roots:" + peer.name;
  auto domain =
      message()
          .string(envoy::spiffe_trust_domain::name, peer.bundle.trust_domain)
          .embed(envoy::spiffe_trust_domain::trust_bundle,
                 message().string(envoy::data_source::inline_string,
                                  peer.bundle.roots.front()));
  auto validator =
      message()
          .string(envoy::typed_extension::name,
                  "envoy.tls.cert_validator.spiffe")
          .any(envoy::typed_extension::typed_config,
               type_name("transport_sockets.tls.v3.SPIFFECertValidatorConfig"),
               message().embed(envoy::spiffe_validator::trust_domains, domain));
  auto context = message().embed(
      envoy::certificate_validation_context::custom_validator_config,
      validator);
  to.add(kind::secret, name,
         message()
             .string(envoy::secret::name, name)
             .embed(envoy::secret::validation_context, context));
  return name;
}

message guard_peers(plan& to, const std::string& service,
                    const guarded_service& local,
                    const std::optional<std::string>& subset) {
  message chains;
  if (&local.permissions == &deny_everybody)
    return chains;
  const auto& peers = to.mesh.peers_of(service);
  for (const auto& entrance : peers.entrances) {
    const auto* peer = trusted_peer(peers, entrance.peer);
    if (!peer || (subset && *subset != entrance.subset))
      continue;
    const bool is_forwarded = entrance.is_forwarded;
    if (is_forwarded && !has_requests(local.how.protocol())) {
      to.fail_closed(
          "protocol: must be an HTTP protocol, as in the config entries",
          "peers cannot call " + service);
      continue;
    }
    const auto* all = to.mesh.permissions_with_peers(service);
    if (all == nullptr)
      continue;
    const auto& sni = entrance.sni;
    auto intentions = intentions_of_peer(*all, peer->name);
    client_rules clients{.peer_domain = peer->bundle.trust_domain,
                         .is_forwarded = is_forwarded};
    if (is_forwarded)
      clients.uri = {text_pattern::form::exact,
                     model::mesh_gateway_uri(to.mesh.trust()->trust_domain,
                                             to.mesh.site.datacenter)};
    else
      clients.roots = add_peer_roots(to, *peer);
    chains.merge(for_server_name(
        sni, guard_service(to, {local.name + "~" + sni, local.cluster,
                                local.certificate, intentions, local.how,
                                local.requests, local.action, local.stat_prefix,
                                clients})));
  }
  return chains;
}

client_rules local_clients(plan& to, const std::string& service) {
  if (!to.mesh.peers_of(service).expects_gateways)
    return {};
  return {.uri = {text_pattern::form::prefix,
                  "spiffe://" + to.mesh.trust()->trust_domain + "/ns/", true}};
}

} // namespace praetor::http::xds
