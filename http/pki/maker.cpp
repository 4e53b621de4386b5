#include "http/pki/maker.hpp"

#include "http/pem_password.hpp"

#include <openssl/bn.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

namespace praetor::http {
namespace {

/// Random bits of a serial number: 16 bytes without the sign bit.
constexpr int serial_bits = 127;

error failed() {
  auto* text = ERR_reason_error_string(ERR_peek_last_error());
  ERR_clear_error();
  return fail(errc::io, std::string("failed to create a certificate: ") +
                            (text ? text : "out of memory"));
}

template <class Write>
std::string written(Write write) {
  std::unique_ptr<BIO, decltype(&BIO_free)> out(BIO_new(BIO_s_mem()),
                                                &BIO_free);
  if (!out || write(out.get()) != 1)
    return {};
  char* text = nullptr;
  auto size = BIO_get_mem_data(out.get(), &text);
  return std::string(text, static_cast<std::size_t>(size));
}

} // namespace

std::string to_pem(X509* certificate) {
  return written([&](BIO* to) { return PEM_write_bio_X509(to, certificate); });
}

std::string to_pem(X509_REQ* request) {
  return written([&](BIO* to) { return PEM_write_bio_X509_REQ(to, request); });
}

std::string to_pem(EVP_PKEY* key) {
  return written([&](BIO* to) {
    return PEM_write_bio_PrivateKey_traditional(to, key, nullptr, nullptr, 0,
                                                nullptr, nullptr);
  });
}

// X509_set_pubkey would encode the new key and decode it again, which takes
// OpenSSL 3 longer than all the rest of a certificate.
certificate_maker::certificate_maker()
    : made_(X509_new()), key_(EVP_EC_gen("P-256")) {
  unsigned char* point = nullptr;
  const auto size = key_ ? EVP_PKEY_get1_encoded_public_key(key(), &point) : 0;
  good_ =
      made_ && size > 0 && X509_set_version(one(), X509_VERSION_3) == 1 &&
      X509_PUBKEY_set0_param(X509_get_X509_PUBKEY(one()),
                             OBJ_nid2obj(NID_X9_62_id_ecPublicKey),
                             V_ASN1_OBJECT, OBJ_nid2obj(NID_X9_62_prime256v1),
                             point, static_cast<int>(size)) == 1;
  if (!good_)
    OPENSSL_free(point);
}

certificate_maker::certificate_maker(private_key_ptr key)
    : made_(X509_new()), key_(std::move(key)) {
  good_ = made_ && key_ && X509_set_version(one(), X509_VERSION_3) == 1 &&
          X509_set_pubkey(one(), key_.get()) == 1;
}

std::string certificate_maker::number() {
  std::unique_ptr<BIGNUM, decltype(&BN_free)> drawn(BN_new(), &BN_free);
  good_ = good_ && drawn &&
          BN_rand(drawn.get(), serial_bits, BN_RAND_TOP_ANY,
                  BN_RAND_BOTTOM_ANY) == 1 &&
          BN_to_ASN1_INTEGER(drawn.get(), X509_get_serialNumber(one()));
  if (!good_)
    return {};
  std::unique_ptr<char, void (*)(char*)> text(BN_bn2dec(drawn.get()),
                                              [](char* x) { OPENSSL_free(x); });
  return text.get();
}

void certificate_maker::number(std::uint64_t serial) {
  good_ = good_ &&
          ASN1_INTEGER_set_uint64(X509_get_serialNumber(one()), serial) == 1;
}

void certificate_maker::name(const std::string& text) {
  good_ = good_ && X509_NAME_add_entry_by_txt(
                       X509_get_subject_name(one()), "CN", MBSTRING_UTF8,
                       reinterpret_cast<const unsigned char*>(text.data()),
                       static_cast<int>(text.size()), -1, 0) == 1;
}

void certificate_maker::copy_subject(X509& other) {
  auto key_id = X509_get_ext_by_NID(&other, NID_subject_key_identifier, -1);
  good_ = good_ &&
          X509_set_subject_name(one(), X509_get_subject_name(&other)) == 1 &&
          (key_id < 0 ||
           X509_add_ext(one(), X509_get_ext(&other, key_id), -1) == 1);
}

void certificate_maker::valid(std::int64_t from, std::int64_t until) {
  good_ = good_ && ASN1_TIME_set(X509_getm_notBefore(one()), from) &&
          ASN1_TIME_set(X509_getm_notAfter(one()), until);
}

void certificate_maker::extend(const std::vector<certificate_extension>& by,
                               X509* issuer) {
  X509V3_CTX where;
  X509V3_set_ctx_nodb(&where);
  X509V3_set_ctx(&where, issuer, one(), nullptr, nullptr, 0);
  for (auto& each : by) {
    auto* made =
        X509V3_EXT_conf_nid(nullptr, &where, each.kind, each.text.c_str());
    good_ = good_ && made && X509_add_ext(one(), made, -1) == 1;
    X509_EXTENSION_free(made);
  }
}

status certificate_maker::names(const subject_names& all) {
  std::unique_ptr<GENERAL_NAMES, decltype(&GENERAL_NAMES_free)> names(
      GENERAL_NAMES_new(), &GENERAL_NAMES_free);
  auto add = [&](int kind, ASN1_STRING* value) {
    std::unique_ptr<GENERAL_NAME, decltype(&GENERAL_NAME_free)> name(
        GENERAL_NAME_new(), &GENERAL_NAME_free);
    good_ = good_ && names && name && value;
    if (!good_)
      return ASN1_STRING_free(value);
    GENERAL_NAME_set0_value(name.get(), kind, value);
    good_ = sk_GENERAL_NAME_push(names.get(), name.get()) > 0;
    if (good_)
      static_cast<void>(name.release());
  };
  auto add_text = [&](int kind, const std::string& text) {
    auto* bytes = ASN1_IA5STRING_new();
    good_ = good_ && bytes &&
            ASN1_STRING_set(bytes, text.data(), static_cast<int>(text.size()));
    add(kind, bytes);
  };
  if (!all.uri.empty())
    add_text(GEN_URI, all.uri);
  for (auto& one : all.dns)
    add_text(GEN_DNS, one);
  for (auto& one : all.addresses) {
    auto* bytes = a2i_IPADDRESS(one.c_str());
    if (!bytes) {
      ERR_clear_error();
      return bad_input("\"" + one + "\" is not a valid IP address");
    }
    add(GEN_IPADD, bytes);
  }
  good_ = good_ && X509_add1_ext_i2d(one(), NID_subject_alt_name, names.get(),
                                     0, X509V3_ADD_DEFAULT) == 1;
  return {};
}

result<issued_pair> certificate_maker::sign(X509* issuer, EVP_PKEY* by) {
  good_ = good_ &&
          X509_set_issuer_name(one(), X509_get_subject_name(issuer)) == 1 &&
          X509_sign(one(), by, EVP_sha256()) > 0;
  if (!good_)
    return failed();
  return issued_pair{to_pem(one()), to_pem(key())};
}

signing_request_ptr parse_signing_request(const std::string& pem) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> input(
      BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), &BIO_free);
  if (!input)
    return nullptr;
  return signing_request_ptr(
      PEM_read_bio_X509_REQ(input.get(), nullptr, no_pem_password, nullptr));
}

} // namespace praetor::http
