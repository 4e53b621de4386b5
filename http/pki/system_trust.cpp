#include "http/pki/system_trust.hpp"

#include <openssl/x509.h>

#include <cstdlib>
#include <initializer_list>
#include <unistd.h>

namespace praetor::http {

std::string system_ca_file() {
  if (const auto* named = std::getenv("SSL_CERT_FILE"); named && *named)
    return named;
  for (const auto* path : {
           "/etc/ssl/certs/ca-certificates.crt", // Debian, Ubuntu, Arch
           "/etc/pki/tls/certs/ca-bundle.crt",   // RHEL, Amazon Linux
           "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", // Fedora
           "/etc/ssl/ca-bundle.pem",                            // SUSE
           "/etc/ssl/cert.pem",
           X509_get_default_cert_file(),
       })
    if (::access(path, R_OK) == 0)
      return path;
  return {};
}

} // namespace praetor::http
