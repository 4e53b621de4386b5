#include "actors/enrollment/renewal.hpp"

#include "http/pki/agent_certificates.hpp"
#include "http/pki/host_certificates.hpp"

namespace praetor::actors {

std::int64_t certificate_expiry(const std::string& certificate) {
  auto chain = http::parse_certificates(certificate);
  return chain.empty() ? 0 : http::validity_of(*chain.front()).before;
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
