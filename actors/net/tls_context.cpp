#include "actors/net/tls_context.hpp"

#include <utility>

namespace praetor::actors::io {
namespace {

using praetor::io::take_tls_error;

error refuse(const std::string& what) {
  return fail(errc::bad_input, what + ": " + take_tls_error());
}

int number_of(const std::string& version) {
  if (version == "tls13")
    return TLS1_3_VERSION;
  if (version == "tls11")
    return TLS1_1_VERSION;
  if (version == "tls10")
    return TLS1_VERSION;
  return TLS1_2_VERSION;
}

// Versions before 1.2 need SHA-1 signatures, which OpenSSL allows only at its
// lowest security level.
status set_ciphers(SSL_CTX& on, const tls_protocol_settings& how) {
  auto list = to_cipher_list(how.cipher_suites);
  if (!list)
    return list.failure();
  if (list->empty())
    *list = "DEFAULT";
  int version = number_of(how.min_version);
  if (version < TLS1_2_VERSION)
    *list += ":@SECLEVEL=0";
  SSL_CTX_set_min_proto_version(&on, version);
  if (SSL_CTX_set_cipher_list(&on, list->c_str()) != 1)
    return refuse("tls_cipher_suites");
  return {};
}

status show_identity(SSL_CTX& on, const http::key_pair& own) {
  if (own.chain.empty())
    return {};
  bool good = SSL_CTX_use_certificate(&on, own.chain[0].get()) == 1 &&
              SSL_CTX_use_PrivateKey(&on, own.key.get()) == 1;
  for (std::size_t i = 1; good && i < own.chain.size(); ++i)
    good = SSL_CTX_add1_chain_cert(&on, own.chain[i].get()) == 1;
  if (!good)
    return refuse("Failed to load cert/key pair: tls");
  return {};
}

} // namespace

result<tls_context_ptr> make_tls_context(const SSL_METHOD* side,
                                         const tls_identity& own,
                                         const tls_protocol_settings& how) {
  tls_context_ptr made(SSL_CTX_new(side));
  if (!made)
    return refuse("tls");
  auto& on = *made;
  SSL_CTX_set_options(&on, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
  if (how.prefer_server_cipher_suites)
    SSL_CTX_set_options(&on, SSL_OP_CIPHER_SERVER_PREFERENCE);
  // Idle connections keep no buffers, and clients keep their sessions
  // themselves.
  SSL_CTX_set_mode(&on, SSL_MODE_RELEASE_BUFFERS);
  SSL_CTX_set_session_cache_mode(&on, SSL_SESS_CACHE_OFF);
  if (auto ok = set_ciphers(on, how); !ok)
    return ok.failure();
  if (auto ok = show_identity(on, own.own); !ok)
    return ok.failure();
  return made;
}

status demand_certificates(SSL_CTX& on, const tls_identity& own) {
  auto* store = SSL_CTX_get_cert_store(&on);
  for (auto& one : own.authorities)
    if (X509_STORE_add_cert(store, one.get()) != 1 ||
        SSL_CTX_add_client_CA(&on, one.get()) != 1)
      return refuse("ca_file");
  X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
  SSL_CTX_set_verify(&on, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT,
                     nullptr);
  return {};
}

} // namespace praetor::actors::io
