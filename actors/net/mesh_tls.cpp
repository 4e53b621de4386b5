#include "actors/net/mesh_tls.hpp"

#include "actors/base/log_line.hpp"
#include "protocol/base/strings.hpp"

#include <openssl/err.h>

namespace praetor::actors::io {
namespace {

using http::xds::tls_version;

// 0 leaves the choice to OpenSSL.
int openssl_version(tls_version version) {
  constexpr int versions[] = {0, TLS1_VERSION, TLS1_1_VERSION, TLS1_2_VERSION,
                              TLS1_3_VERSION};
  return versions[static_cast<unsigned>(version)];
}

bool set_mesh_ciphers(SSL_CTX& tls, const std::vector<std::string>& ciphers) {
  auto list = join_with(ciphers, ":");
  return list.empty() || SSL_CTX_set_cipher_list(&tls, list.c_str()) == 1;
}

// OpenSSL rejects a whole list for one curve that it does not know.
bool set_mesh_curves(SSL_CTX& tls, const std::vector<std::string>& curves) {
  std::string list;
  for (auto& curve : curves)
    if (SSL_CTX_set1_groups_list(&tls, curve.c_str()) == 1)
      list += (list.empty() ? "" : ":") + curve;
  return curves.empty() ||
         (!list.empty() && SSL_CTX_set1_groups_list(&tls, list.c_str()) == 1);
}

} // namespace

void restrict_mesh_tls(SSL_CTX& tls, const http::xds::tls_rules& rules) {
  // Versions before TLS 1.2 stay off, even where the rules allow them.
  SSL_CTX_set_min_proto_version(
      &tls, openssl_version(std::max(rules.min, tls_version::v1_2)));
  SSL_CTX_set_max_proto_version(&tls, openssl_version(rules.max));
  if (!set_mesh_ciphers(tls, rules.ciphers) ||
      !set_mesh_curves(tls, rules.curves)) {
    log::error("proxy: failed to apply the TLS settings of the mesh "
               "configuration entry, so TLS handshakes will fail: error=\"{}\"",
               "OpenSSL supports none of its CipherSuites or ECDHCurves");
    SSL_CTX_set_max_proto_version(&tls, TLS1_VERSION);
  }
  ERR_clear_error();
}

} // namespace praetor::actors::io
