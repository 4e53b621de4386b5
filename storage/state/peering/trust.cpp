#include "storage/state/peering/trust.hpp"

#include "storage/state/mesh/mesh_table.hpp"

namespace praetor::storage {

std::optional<model::trust_bundle> own_trust_bundle(const state& from) {
  auto& ca = mesh_of(from).authority();
  if (!ca || !ca->active())
    return std::nullopt;
  model::trust_bundle bundle{ca->trust_domain(), {}};
  for (auto& root : ca->roots)
    bundle.roots.push_back(root.certificate);
  return bundle;
}

status check_trust_domain(const state& from, const peer_data& peer,
                          const model::trust_bundle& bundle) {
  PRAETOR_ASSERT(peer.peering);
  auto& domain = bundle.trust_domain;
  PRAETOR_ASSERT(!domain.empty()); // `check_import` has accepted the bundle
  auto rejected = [&](const std::string& cause) {
    return fail(errc::denied, "the trust domain " + domain + " " + cause +
                                  "; delete the peering and create it again");
  };
  if (peer.bundle && peer.bundle->trust_domain == domain)
    return {};
  if (peer.peering->is_dialer()
          ? !peer.peering->peer_server_name.ends_with(".peering." + domain)
          : peer.bundle != nullptr)
    return rejected("is not the one that the peering was established with");
  // Proxies take the roots of a shared trust domain from the oldest peering.
  for (auto& other : all_peers(from))
    if (other->bundle && other->peering->created > peer.peering->created &&
        model::equal_folded(other->bundle->trust_domain, domain))
      return rejected("belongs to a newer peering");
  return {};
}

} // namespace praetor::storage
