#include "http/auth/oidc_state.hpp"

#include "http/json/base64.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/model/acl/denial.hpp"

#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>

namespace praetor::http {
namespace {

// Returns an empty string if OpenSSL fails.
std::string oidc_mac(const std::string& key,
                     std::initializer_list<std::string_view> parts) {
  std::string message;
  for (auto part : parts)
    byte_writer(message).bytes(part);
  std::string mac(SHA256_DIGEST_LENGTH, '\0');
  if (HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
           reinterpret_cast<const unsigned char*>(message.data()),
           message.size(), reinterpret_cast<unsigned char*>(mac.data()),
           nullptr) == nullptr)
    return {};
  return mac;
}

std::string pkce_challenge(const std::string& verifier) {
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  SHA256(reinterpret_cast<const unsigned char*>(verifier.data()),
         verifier.size(), reinterpret_cast<unsigned char*>(digest.data()));
  return encode_base64url(digest);
}

} // namespace

result<oidc_login> sign_oidc_state(const model::acl_auth_method& method,
                                   const oidc_state& state,
                                   std::string_view client_nonce) {
  std::string payload;
  byte_writer out(payload);
  out.u64(static_cast<std::uint64_t>(state.expires));
  out.bytes(state.random);
  out.varint(state.redirect_index);
  out.bytes(state.meta_json);
  // A method from Consul has no key, but its configuration has a secret.
  auto key = oidc_mac(method.state_key + method.config_json,
                      {method.name, payload, client_nonce});
  auto signature = oidc_mac(key, {"state"});
  auto nonce = encode_base64url(oidc_mac(key, {"nonce"}));
  auto verifier = encode_base64url(oidc_mac(key, {"verifier"}));
  if (key.empty() || signature.empty() || nonce.empty() || verifier.empty())
    return fail(errc::io, "failed to sign the OAuth state");
  return oidc_login{state,
                    encode_base64url(payload + signature),
                    std::to_string(state.expires) + state.random,
                    nonce,
                    verifier,
                    pkce_challenge(verifier)};
}

result<oidc_login> verify_oidc_state(const model::acl_auth_method& method,
                                     std::string_view encoded,
                                     std::string_view client_nonce,
                                     wall_ns now) {
  auto invalid =
      permission_denied("Expired or missing OAuth state, "
                        "or wrong ClientNonce; start the login again");
  auto bytes = decode_base64url(encoded);
  if (!bytes)
    return invalid;
  byte_reader in(*bytes);
  oidc_state state;
  state.expires = static_cast<wall_ns>(in.u64());
  state.random = in.view();
  state.redirect_index = in.varint();
  state.meta_json = in.view();
  if (in.failed() || state.expires <= now)
    return invalid;
  auto login = sign_oidc_state(method, state, client_nonce);
  if (login && (login->encoded.size() != encoded.size() ||
                CRYPTO_memcmp(login->encoded.data(), encoded.data(),
                              encoded.size()) != 0))
    return invalid;
  return login;
}

} // namespace praetor::http
