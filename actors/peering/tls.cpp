#include "actors/peering/tls.hpp"

#include "protocol/peering/frames.hpp"
#include "protocol/peering/token.hpp"

#include <openssl/x509v3.h>

namespace praetor::actors::io {
namespace {

tls_protocol_settings peering_tls_settings() {
  tls_protocol_settings settings;
  settings.min_version = "tls13";
  return settings;
}

// The DNS name proves nothing: the same CA signs names that ingress gateways
// and client agents choose. Only servers get this SPIFFE ID.
int verify_peering_server(int is_valid, X509_STORE_CTX* chain) {
  if (is_valid != 1 || X509_STORE_CTX_get_error_depth(chain) > 0)
    return is_valid;
  auto* ssl = static_cast<SSL*>(
      X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx()));
  auto* name = SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name);
  auto expected = peering::server_uri(name ? name : "");
  return !expected.empty() &&
         http::has_subject_name(*X509_STORE_CTX_get0_cert(chain), GEN_URI,
                                [&](auto uri) { return uri == expected; });
}

} // namespace

result<std::shared_ptr<const tls_server>>
make_peering_server(const http::issued_leaf& leaf) {
  auto pair = http::parse_key_pair(leaf.certificate, leaf.key);
  if (!pair)
    return pair.failure();
  return tls_server::make({*std::move(pair), {}}, peering_tls_settings());
}

result<praetor::io::tls_ptr>
make_peering_client(const std::vector<std::string>& roots,
                    const std::string& server_name) {
  tls_identity trusted;
  for (auto& root : roots)
    for (auto& certificate : http::parse_certificates(root))
      trusted.authorities.push_back(std::move(certificate));
  auto context =
      make_tls_context(TLS_client_method(), trusted, peering_tls_settings());
  if (!context)
    return context.failure();
  if (auto loaded = demand_certificates(**context, trusted); !loaded)
    return loaded.failure();
  auto ssl = praetor::io::make_tls(**context);
  auto& alpn = peering::alpn_protocols;
  if (!ssl || SSL_set_tlsext_host_name(ssl.get(), server_name.c_str()) != 1 ||
      SSL_set_alpn_protos(ssl.get(),
                          reinterpret_cast<const unsigned char*>(alpn.data()),
                          alpn.size()) != 0)
    return fail(errc::io, "tls: " + praetor::io::take_tls_error());
  SSL_set_verify(ssl.get(), SSL_VERIFY_PEER, verify_peering_server);
  SSL_set_connect_state(ssl.get());
  return ssl;
}

} // namespace praetor::actors::io
