#include "actors/enrollment/renewal.hpp"

#include "http/pki/agent_certificates.hpp"
#include "http/pki/host_certificates.hpp"

#include <algorithm>

namespace praetor::actors {

status update_identity(model::host_identity& identity,
                       const model::host_identity& received) {
  if (received.trust.generation < identity.trust.generation)
    return fail(errc::unavailable, "the server has older keys than this host");
  identity.trust = received.trust;
  identity.is_founding = false;
  if (!received.servers.empty()) {
    identity.servers = received.servers;
    identity.gossip_addresses = received.gossip_addresses;
  }
  for (const auto& id : received.revoked_servers)
    if (std::ranges::count(identity.revoked_servers, id) == 0)
      identity.revoked_servers.push_back(id);
  return {};
}

bool outdates_certificate(const model::cluster_trust& before,
                          const model::cluster_trust& after,
                          model::host_role role) {
  // A server's chain includes every trusted CA.
  return before.certificate_ttl != after.certificate_ttl ||
         before.authorities.front() != after.authorities.front() ||
         (role == model::host_role::server &&
          before.authorities != after.authorities);
}

span time_until_renewal(const model::host_identity& identity, wall_ns now) {
  const auto ttl = identity.trust.certificate_ttl;
  auto chain = http::parse_certificates(identity.certificate);
  if (chain.empty())
    return -ttl;
  const auto valid = http::validity_of(*chain.front());
  const auto seconds = now / std::nano::den;
  // It is not valid yet if the clock has been set back.
  if (seconds < valid.after || seconds >= valid.before)
    return -ttl;
  const std::chrono::seconds left(
      std::min(valid.before - seconds, 2 * (ttl / std::chrono::seconds(1))));
  return left - span{now % std::nano::den} - (ttl / 2);
}

status renew_server_certificate(model::host_identity& identity,
                                model::host_request names,
                                std::string_view domain, wall_ns now) {
  auto csr = http::make_signing_request();
  if (!csr)
    return csr.failure();
  names.signing_request = csr->request;
  auto certificate = http::issue_host_certificate(
      identity.trust, identity.host, names, domain, now / std::nano::den);
  if (!certificate)
    return certificate.failure();
  identity.certificate = *std::move(certificate);
  identity.key = csr->key;
  return {};
}

} // namespace praetor::actors
