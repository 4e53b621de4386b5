#include "http/auth/jwt_signature.hpp"

#include "http/json/base64.hpp"
#include "http/pem_password.hpp"
#include "http/pki/certificates.hpp"
#include "http/pki/parse_cache.hpp"

#include <openssl/core_names.h>
#include <openssl/ecdsa.h>
#include <openssl/err.h>
#include <openssl/param_build.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include <algorithm>

namespace praetor::http {
namespace {

enum class scheme { rsa, rsa_pss, ecdsa, eddsa };

struct algorithm_facts {
  std::string_view name;
  scheme how;
  const EVP_MD* (*digest)();
  std::size_t part_bytes = 0; // of each number of an ECDSA signature
};

constexpr algorithm_facts algorithms[] = {
    {"RS256", scheme::rsa, EVP_sha256},
    {"RS384", scheme::rsa, EVP_sha384},
    {"RS512", scheme::rsa, EVP_sha512},
    {"PS256", scheme::rsa_pss, EVP_sha256},
    {"PS384", scheme::rsa_pss, EVP_sha384},
    {"PS512", scheme::rsa_pss, EVP_sha512},
    {"ES256", scheme::ecdsa, EVP_sha256, 32},
    {"ES384", scheme::ecdsa, EVP_sha384, 48},
    {"ES512", scheme::ecdsa, EVP_sha512, 66},
    {"EdDSA", scheme::eddsa, nullptr}, // hashes by itself
};

const algorithm_facts* find_algorithm(std::string_view name) {
  auto found = std::find_if(std::begin(algorithms), std::end(algorithms),
                            [&](auto& one) { return one.name == name; });
  return found == std::end(algorithms) ? nullptr : found;
}

private_key_ptr parse_public_key(const std::string& pem) {
  std::unique_ptr<BIO, decltype(&BIO_free)> in(
      BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), &BIO_free);
  private_key_ptr key(
      in ? PEM_read_bio_PUBKEY(in.get(), nullptr, no_pem_password, nullptr)
         : nullptr);
  if (!key)
    if (auto all = parse_certificates(pem); !all.empty())
      key.reset(X509_get_pubkey(all.front().get()));
  ERR_clear_error();
  return key;
}

// Null if there is no key. It is valid until the next call on this thread.
EVP_PKEY* read_key(const std::string& pem) {
  thread_local parse_cache<private_key_ptr> keys;
  return keys.get(pem, [&] { return parse_public_key(pem); }).get();
}

// Converts a signature of two numbers side by side to DER, for OpenSSL.
std::string as_der(std::string_view signature, std::size_t part) {
  if (signature.size() != 2 * part)
    return {};
  auto number = [&](std::size_t from) {
    return BN_bin2bn(
        reinterpret_cast<const unsigned char*>(signature.data() + from),
        static_cast<int>(part), nullptr);
  };
  std::unique_ptr<ECDSA_SIG, decltype(&ECDSA_SIG_free)> made(ECDSA_SIG_new(),
                                                             &ECDSA_SIG_free);
  if (!made || ECDSA_SIG_set0(made.get(), number(0), number(part)) != 1)
    return {};
  unsigned char* bytes = nullptr;
  auto size = i2d_ECDSA_SIG(made.get(), &bytes);
  if (size <= 0)
    return {};
  std::string out(reinterpret_cast<char*>(bytes),
                  static_cast<std::size_t>(size));
  OPENSSL_free(bytes);
  return out;
}

bool fits(const EVP_PKEY* key, const algorithm_facts& by) {
  auto kind = EVP_PKEY_get_base_id(key);
  if (by.how == scheme::eddsa)
    return kind == EVP_PKEY_ED25519;
  if (by.how != scheme::ecdsa)
    return kind == EVP_PKEY_RSA;
  auto bytes = (static_cast<std::size_t>(EVP_PKEY_get_bits(key)) + 7) / 8;
  return kind == EVP_PKEY_EC && bytes == by.part_bytes;
}

// `fill` adds the numbers of a key of this type.
template <class Fill>
std::string key_pem(const char* type, Fill fill) {
  std::unique_ptr<OSSL_PARAM_BLD, decltype(&OSSL_PARAM_BLD_free)> numbers(
      OSSL_PARAM_BLD_new(), &OSSL_PARAM_BLD_free);
  std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)> maker(
      EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr), &EVP_PKEY_CTX_free);
  if (!numbers || !maker || !fill(numbers.get()))
    return {};
  std::unique_ptr<OSSL_PARAM, decltype(&OSSL_PARAM_free)> all(
      OSSL_PARAM_BLD_to_param(numbers.get()), &OSSL_PARAM_free);
  EVP_PKEY* made = nullptr;
  bool is_made = all && EVP_PKEY_fromdata_init(maker.get()) == 1 &&
                 EVP_PKEY_fromdata(maker.get(), &made, EVP_PKEY_PUBLIC_KEY,
                                   all.get()) == 1;
  private_key_ptr key(made);
  std::unique_ptr<BIO, decltype(&BIO_free)> out(BIO_new(BIO_s_mem()),
                                                &BIO_free);
  char* bytes = nullptr;
  std::string pem;
  if (is_made && out && PEM_write_bio_PUBKEY(out.get(), key.get()) == 1) {
    auto size = static_cast<std::size_t>(BIO_get_mem_data(out.get(), &bytes));
    pem.assign(bytes, size);
  }
  ERR_clear_error();
  return pem;
}

using number_ptr = std::unique_ptr<BIGNUM, decltype(&BN_free)>;

number_ptr read_number(std::string_view bytes) {
  return {BN_bin2bn(reinterpret_cast<const unsigned char*>(bytes.data()),
                    static_cast<int>(bytes.size()), nullptr),
          &BN_free};
}

} // namespace

std::string rsa_key_pem(std::string_view modulus, std::string_view exponent) {
  auto n = read_number(modulus);
  auto e = read_number(exponent);
  return key_pem("RSA", [&](OSSL_PARAM_BLD* to) {
    return n && e &&
           OSSL_PARAM_BLD_push_BN(to, OSSL_PKEY_PARAM_RSA_N, n.get()) &&
           OSSL_PARAM_BLD_push_BN(to, OSSL_PKEY_PARAM_RSA_E, e.get());
  });
}

std::string ec_key_pem(const std::string& curve, std::string_view x,
                       std::string_view y) {
  constexpr char uncompressed = 4;
  auto point = uncompressed + std::string(x) + std::string(y);
  return key_pem("EC", [&](OSSL_PARAM_BLD* to) {
    return OSSL_PARAM_BLD_push_utf8_string(to, OSSL_PKEY_PARAM_GROUP_NAME,
                                           curve.c_str(), 0) &&
           OSSL_PARAM_BLD_push_octet_string(to, OSSL_PKEY_PARAM_PUB_KEY,
                                            point.data(), point.size());
  });
}

std::string ed25519_key_pem(std::string_view bytes) {
  return key_pem("ED25519", [&](OSSL_PARAM_BLD* to) {
    return OSSL_PARAM_BLD_push_octet_string(to, OSSL_PKEY_PARAM_PUB_KEY,
                                            bytes.data(), bytes.size());
  });
}

bool is_signature_algorithm(std::string_view name) {
  return find_algorithm(name) != nullptr;
}

bool is_public_key(const std::string& pem) {
  return read_key(pem) != nullptr;
}

bool verify_signature(const std::string& pem, std::string_view algorithm,
                      std::string_view text, std::string_view signature) {
  auto* by = find_algorithm(algorithm);
  auto* key = read_key(pem);
  if (!by || !key || !fits(key, *by))
    return false;
  std::string given(signature);
  if (by->how == scheme::ecdsa)
    given = as_der(signature, by->part_bytes);
  std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(
      EVP_MD_CTX_new(), &EVP_MD_CTX_free);
  EVP_PKEY_CTX* details = nullptr; // owned by the context
  auto* digest = by->digest ? by->digest() : nullptr;
  bool is_ready = context && EVP_DigestVerifyInit(context.get(), &details,
                                                  digest, nullptr, key) == 1;
  // RFC 7518 wants a salt of the digest's size, but many signers use the
  // longest that fits, and Consul accepts any.
  if (is_ready && by->how == scheme::rsa_pss)
    is_ready =
        EVP_PKEY_CTX_set_rsa_padding(details, RSA_PKCS1_PSS_PADDING) == 1 &&
        EVP_PKEY_CTX_set_rsa_pss_saltlen(details, RSA_PSS_SALTLEN_AUTO) == 1;
  bool is_valid =
      is_ready && !given.empty() &&
      EVP_DigestVerify(
          context.get(), reinterpret_cast<const unsigned char*>(given.data()),
          given.size(), reinterpret_cast<const unsigned char*>(text.data()),
          text.size()) == 1;
  ERR_clear_error();
  return is_valid;
}

std::optional<std::string> sign_rs256_jwt(std::string_view claims_json,
                                          const std::string& key_pem) {
  auto message = encode_base64url(R"({"alg":"RS256","typ":"JWT"})") + "." +
                 encode_base64url(claims_json);
  std::unique_ptr<BIO, decltype(&BIO_free)> source(
      BIO_new_mem_buf(key_pem.c_str(), -1), &BIO_free);
  private_key_ptr key(
      PEM_read_bio_PrivateKey(source.get(), nullptr, no_pem_password, nullptr));
  std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> digest(
      EVP_MD_CTX_new(), &EVP_MD_CTX_free);
  std::size_t size = key ? EVP_PKEY_get_size(key.get()) : 0;
  std::string signature(size, '\0');
  bool is_signed =
      key && digest && EVP_PKEY_is_a(key.get(), "RSA") &&
      EVP_DigestSignInit(digest.get(), nullptr, EVP_sha256(), nullptr,
                         key.get()) == 1 &&
      EVP_DigestSign(digest.get(),
                     reinterpret_cast<unsigned char*>(signature.data()), &size,
                     reinterpret_cast<const unsigned char*>(message.data()),
                     message.size()) == 1;
  ERR_clear_error();
  if (!is_signed)
    return std::nullopt;
  return message + "." + encode_base64url(signature);
}

} // namespace praetor::http
