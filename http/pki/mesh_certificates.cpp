#include "http/pki/mesh_certificates.hpp"

#include "http/json/lenient_read.hpp"
#include "http/pem_password.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/pki/intermediate.hpp"
#include "http/pki/maker.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/base/wall_time.hpp"
#include "protocol/model/peering/mesh_peers.hpp"
#include "protocol/model/query.hpp"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>
#include <openssl/x509v3.h>

#include <array>

namespace praetor::http {

using model::blank;

template <class V, class T>
requires std::same_as<std::remove_const_t<T>, authority_settings>
void describe(V& v, T& x) {
  auto& [leaf, intermediate, rotation, key, root, key_type, key_bits,
         root_ttl] = x;
  v.field("RootCertTTL", root_ttl, blank::shown);
  v.field("LeafCertTTL", leaf, blank::shown);
  v.field("IntermediateCertTTL", intermediate, blank::shown);
  v.field("RotationPeriod", rotation, blank::shown);
  v.field("PrivateKey", key, blank::shown);
  v.field("RootCert", root, blank::shown);
  v.field("PrivateKeyType", key_type, blank::shown);
  v.field("PrivateKeyBits", key_bits, blank::shown);
}

namespace {

using namespace std::chrono_literals;

// Consul's limits.
constexpr span leaf_ttl_min = 1h;
constexpr span leaf_ttl_max = 8760h;
constexpr span intermediate_ttl_min = 3 * leaf_ttl_min;
// How long the previous root vouches for a new one.
constexpr std::int64_t crossing_seconds = 7LL * 24 * 3600;
constexpr std::size_t common_name_max = 64; // RFC 5280, A.1
constexpr std::size_t short_id_bytes = 8;   // of the cluster's id, in names

std::string pairs(const unsigned char* bytes, std::size_t size) {
  std::string out;
  for (std::size_t i = 0; i < size; ++i) {
    if (i > 0)
      out += ':';
    out += to_hex(bytes[i]);
  }
  return out;
}

std::string pairs(const ASN1_STRING* bytes) {
  return pairs(ASN1_STRING_get0_data(bytes),
               static_cast<std::size_t>(ASN1_STRING_length(bytes)));
}

std::string digest(const std::string& bytes, const EVP_MD* how) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> out{};
  unsigned size = 0;
  auto done =
      EVP_Digest(bytes.data(), bytes.size(), out.data(), &size, how, nullptr);
  PRAETOR_ASSERT(done == 1);
  return pairs(out.data(), size);
}

// The DER encoding that a function of OpenSSL's writes.
template <class Encode>
std::string der(Encode encode) {
  unsigned char* bytes = nullptr;
  auto size = encode(&bytes);
  std::string out(reinterpret_cast<char*>(bytes),
                  size > 0 ? static_cast<std::size_t>(size) : 0);
  OPENSSL_free(bytes);
  return out;
}

std::string key_id(EVP_PKEY* key) {
  return digest(der([&](auto** to) { return i2d_PUBKEY(key, to); }),
                EVP_sha256());
}

// The same from a certificate, which holds the encoding already.
std::string key_id(X509* certificate) {
  return digest(der([&](auto** to) {
                  return i2d_X509_PUBKEY(X509_get_X509_PUBKEY(certificate), to);
                }),
                EVP_sha256());
}

std::string fingerprint(X509* certificate) {
  return digest(der([&](auto** to) { return i2d_X509(certificate, to); }),
                EVP_sha1());
}

private_key_ptr parse_key(const std::string& pem) {
  std::unique_ptr<BIO, decltype(&BIO_free)> in(
      BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), &BIO_free);
  private_key_ptr key(
      in ? PEM_read_bio_PrivateKey(in.get(), nullptr, no_pem_password, nullptr)
         : nullptr);
  ERR_clear_error();
  return key;
}

private_key_ptr make_key(const authority_settings& settings) {
  if (settings.key_type == "rsa")
    return private_key_ptr(
        EVP_RSA_gen(static_cast<unsigned>(settings.key_bits)));
  auto curve = "P-" + std::to_string(settings.key_bits);
  return private_key_ptr(EVP_EC_gen(curve.c_str()));
}

std::string short_id(const std::string& cluster_id) {
  return cluster_id.substr(0, short_id_bytes);
}

std::vector<certificate_extension> of_authorities(const std::string& key) {
  return {{NID_key_usage, "critical,digitalSignature,keyCertSign,cRLSign"},
          {NID_basic_constraints, "critical,CA:TRUE"},
          {NID_subject_key_identifier, key},
          {NID_authority_key_identifier, "keyid:always"}};
}

status check_key(const authority_settings& x) {
  bool is_curve = x.key_bits == 224 || x.key_bits == 256 || x.key_bits == 384 ||
                  x.key_bits == 521;
  if (x.key_type != "ec" && x.key_type != "rsa")
    return bad_input("private key type must be either 'ec' or 'rsa'");
  if (x.key_type == "ec" && !is_curve)
    return bad_input("EC key length must be one of (224, 256, 384, 521) bits");
  if (x.key_type == "rsa" && x.key_bits != 2048 && x.key_bits != 4096)
    return bad_input("RSA key length must be 2048 or 4096 bits");
  return {};
}

// The configured key, or else a new one.
result<private_key_ptr> key_of(const authority_settings& settings) {
  if (settings.private_key.empty())
    return make_key(settings);
  auto key = parse_key(settings.private_key);
  if (key)
    return key;
  // Unlike Consul, omit the value: a damaged key is still a secret.
  return bad_input("error generating CA root certificate: error generating CA: "
                   "error parsing private key: no PEM-encoded data found");
}

// Signs the new root by the old one, for proxies that trust only the old one.
result<std::string> cross_sign(const root_request& wanted, X509* root) {
  auto by =
      parse_key_pair(wanted.before->certificate, wanted.before->private_key);
  if (!by)
    return by.failure();
  certificate_ptr copy(X509_dup(root));
  auto* issuer = by->chain.front().get();
  std::unique_ptr<AUTHORITY_KEYID, decltype(&AUTHORITY_KEYID_free)> id(
      AUTHORITY_KEYID_new(), &AUTHORITY_KEYID_free);
  auto* issuer_key = X509_get0_subject_key_id(issuer);
  bool good =
      copy && id && issuer_key &&
      (id->keyid = ASN1_OCTET_STRING_dup(issuer_key)) != nullptr &&
      X509_add1_ext_i2d(copy.get(), NID_authority_key_identifier, id.get(), 0,
                        X509V3_ADD_REPLACE) == 1 &&
      ASN1_INTEGER_set_uint64(X509_get_serialNumber(copy.get()),
                              wanted.serial + 1) == 1 &&
      ASN1_TIME_set(X509_getm_notBefore(copy.get()),
                    wanted.now - clock_difference_max) &&
      ASN1_TIME_set(X509_getm_notAfter(copy.get()),
                    wanted.now + crossing_seconds) &&
      X509_set_issuer_name(copy.get(), X509_get_subject_name(issuer)) == 1 &&
      X509_sign(copy.get(), by->key.get(), EVP_sha256()) > 0;
  if (!good)
    return fail(errc::io, "failed to cross-sign the new root certificate");
  return to_pem(copy.get());
}

} // namespace

result<authority_settings>
read_authority_settings(const std::string& config_json) {
  authority_settings made;
  auto config = parse_json(config_json.empty() ? "{}" : config_json);
  if (!config)
    return config.failure();
  if (!config->is_object())
    return made;
  lenient_faults faults;
  lenient_reader reader(config->get_object(), "", faults);
  describe(reader, made);
  faults.unknown.clear();
  auto refused = [](const std::string& why) {
    return bad_input("error configuring provider: " + why);
  };
  if (auto text = faults.text(); !text.empty())
    return refused("error decoding config: " + text);
  if (made.private_key.empty() && !made.root_certificate.empty())
    return refused("must provide a private key when providing a root cert");
  if (made.leaf_ttl < leaf_ttl_min)
    return refused("leaf cert TTL must be greater or equal than " +
                   format_duration(leaf_ttl_min));
  if (made.leaf_ttl > leaf_ttl_max)
    return refused("leaf cert TTL must be less than " +
                   format_duration(leaf_ttl_max));
  if (made.intermediate_ttl < intermediate_ttl_min)
    return refused("Intermediate Cert TTL must be greater or equal than 3h");
  if (made.root_ttl <= span{})
    made.root_ttl = authority_settings().root_ttl;
  if (auto ok = check_key(made); !ok)
    return refused(ok.failure().text);
  return made;
}

std::string_view authority_config_key(std::string_view key) {
  constexpr std::string_view names[] = {
      "LeafCertTTL",
      "IntermediateCertTTL",
      "RotationPeriod",
      "PrivateKey",
      "RootCert",
      "PrivateKeyType",
      "PrivateKeyBits",
      "CSRMaxPerSecond",
      "CSRMaxConcurrent",
      "RootCertTTL",
      "Address",
      "Token",
      "Namespace",
      "RootPKIPath",
      "RootPKINamespace",
      "IntermediatePKIPath",
      "IntermediatePKINamespace",
      "CAFile",
      "CAPath",
      "CertFile",
      "KeyFile",
      "TLSServerName",
      "TLSSkipVerify",
      "AuthMethod",
  };
  for (auto name : names)
    if (is_weak_name(key, name))
      return name;
  return {};
}

std::string complete_authority_config(const std::string& config_json) {
  boost::json::object all = {{"IntermediateCertTTL", "8760h"},
                             {"LeafCertTTL", "72h"},
                             {"RootCertTTL", "87600h"},
                             {"RotationPeriod", "2160h"}};
  auto given = parse_json(config_json.empty() ? "{}" : config_json);
  auto* object = given ? given->if_object() : nullptr;
  if (object)
    for (auto& [key, value] : *object) {
      auto name = authority_config_key(key);
      all.insert_or_assign(name.empty() ? std::string_view(key) : name, value);
    }
  return canonical_json(all);
}

result<model::mesh_root> issue_root(const root_request& wanted) {
  auto key = key_of(wanted.settings);
  if (!key)
    return key.failure();
  certificate_maker made(*std::move(key));
  if (!made.key())
    return fail(errc::io,
                "failed to generate a private key for the service mesh");
  auto id = key_id(made.key());
  auto root_seconds = wanted.settings.root_ttl / 1s;
  model::mesh_root root;
  certificate_ptr given;
  if (wanted.settings.root_certificate.empty()) {
    made.number(wanted.serial);
    made.name("pri-" + id.substr(0, 2) + id.substr(3, 2) + id.substr(6, 2) +
              id.substr(9, 2) + ".consul.ca." + short_id(wanted.cluster_id) +
              ".consul");
    made.valid(wanted.now, wanted.now + root_seconds);
    made.extend(of_authorities(id), made.one());
    made.uri("spiffe://" + wanted.cluster_id + ".consul");
    auto signed_one = made.sign(made.one(), made.key());
    if (!signed_one)
      return signed_one.failure();
    root.certificate = signed_one->certificate;
    root.private_key = signed_one->key;
  } else {
    auto pair =
        parse_key_pair(wanted.settings.root_certificate, to_pem(made.key()));
    if (!pair)
      return bad_input("error generating CA root certificate: " +
                       pair.failure().text);
    given = std::move(pair->chain.front());
    root.certificate = to_pem(given.get());
    root.private_key = to_pem(made.key());
  }
  auto* certificate = given ? given.get() : made.one();
  root.id = fingerprint(certificate);
  root.name = "Consul CA Root Cert";
  root.serial = wanted.serial;
  root.signing_key_id = id;
  root.not_before = format_time(wanted.now);
  root.not_after = format_time(wanted.now + root_seconds);
  root.active = true;
  root.key_type = EVP_PKEY_is_a(made.key(), "RSA") ? "rsa" : "ec";
  root.key_bits = EVP_PKEY_get_bits(made.key());
  if (wanted.before) {
    auto crossed = cross_sign(wanted, certificate);
    if (!crossed)
      return crossed.failure();
    root.intermediates.push_back(*std::move(crossed));
  }
  return root;
}

result<model::mesh_root> describe_external_root(const std::string& chain) {
  auto certificates = parse_certificates(chain);
  auto* first = certificates.empty() ? nullptr : certificates.front().get();
  auto* key = first ? X509_get0_pubkey(first) : nullptr;
  if (!key || X509_check_ca(first) == 0)
    return bad_input(
        "the root certificate is not a PEM-encoded CA certificate");
  model::mesh_root root;
  root.id = fingerprint(first);
  // Clients read the serial number as a signed 64-bit integer.
  auto* serial = X509_get0_serialNumber(first);
  for (int i = 0; i < ASN1_STRING_length(serial); ++i)
    root.serial =
        (root.serial << 8 | ASN1_STRING_get0_data(serial)[i]) & INT64_MAX;
  auto* subject_key = X509_get0_subject_key_id(first);
  root.signing_key_id = subject_key ? pairs(subject_key) : key_id(key);
  root.not_before = format_time(validity_of(*first).after);
  root.not_after = format_time(validity_of(*first).before);
  for (auto& certificate : certificates)
    root.certificate += to_pem(certificate.get());
  root.active = true;
  root.key_type = EVP_PKEY_is_a(key, "RSA") ? "rsa" : "ec";
  root.key_bits = EVP_PKEY_get_bits(key);
  return root;
}

result<std::string> cross_sign_root(const root_request& request,
                                    const std::string& certificate) {
  auto chain = parse_certificates(certificate);
  PRAETOR_ASSERT(request.before && !chain.empty());
  return cross_sign(request, chain.front().get());
}

subject_names leaf_names(const leaf_request& request) {
  subject_names names;
  names.uri = "spiffe://" + request.authority.trust_domain() +
              "/ns/default/dc/" + request.datacenter + "/svc/" +
              encode_path(request.service);
  if (request.service == model::mesh_gateway_leaf)
    names.uri = model::mesh_gateway_uri(request.authority.trust_domain(),
                                        request.datacenter);
  if (!request.uri.empty())
    names.uri = request.uri;
  names.dns = request.hosts;
  return names;
}

result<issued_leaf> describe_leaf(const std::string& chain) {
  auto certificates = parse_certificates(chain);
  if (certificates.empty())
    return bad_input("the leaf certificate is not PEM-encoded");
  auto& first = *certificates.front();
  issued_leaf leaf;
  leaf.serial = pairs(X509_get0_serialNumber(&first));
  leaf.certificate = chain;
  leaf.valid_after = validity_of(first).after;
  leaf.valid_before = validity_of(first).before;
  return leaf;
}

std::string mesh_name(std::string name, std::string_view kind,
                      const std::string& cluster_id) {
  auto rest = "." + std::string(kind) + "." + short_id(cluster_id) + ".consul";
  name.resize(std::min(name.size(), common_name_max - rest.size()));
  return name + rest;
}

result<issued_leaf> sign_for_mesh(certificate_maker& made,
                                  const std::string& subject_key_id,
                                  const subject_names& names,
                                  const model::mesh_authority& authority,
                                  span ttl, std::int64_t now) {
  auto* root = authority.active();
  PRAETOR_ASSERT(root);
  const auto& by = signer_of(*root);
  if (!by)
    return by.failure();
  auto* issuer = by->chain.front().get();
  issued_leaf out;
  out.uri = names.uri;
  out.valid_after = now - clock_difference_max;
  out.valid_before =
      out.valid_after +
      std::chrono::duration_cast<std::chrono::seconds>(ttl).count();
  // Nobody trusts it for longer than who has signed it.
  out.valid_before = std::min(out.valid_before, validity_of(*issuer).before);
  static_cast<void>(made.number());
  made.valid(out.valid_after, out.valid_before);
  made.extend({{NID_key_usage, "critical,digitalSignature,keyEncipherment,"
                               "dataEncipherment,keyAgreement"},
               {NID_ext_key_usage, "clientAuth,serverAuth"},
               {NID_basic_constraints, "critical,CA:FALSE"},
               {NID_subject_key_identifier, subject_key_id},
               {NID_authority_key_identifier, "keyid"}},
              issuer);
  if (auto ok = made.names(names); !ok)
    return ok.failure();
  auto issued = made.sign(issuer, by->key.get());
  if (!issued)
    return issued.failure();
  out.serial = pairs(X509_get0_serialNumber(made.one()));
  out.certificate = std::move(issued->certificate);
  for (auto& one : root->intermediates)
    out.certificate += one;
  out.key = std::move(issued->key);
  return out;
}

result<issued_leaf> issue_leaf(const leaf_request& wanted) {
  auto& authority = wanted.authority;
  auto name = model::fold(wanted.service);
  std::erase_if(name, [](char c) { return !is_letter(c) && !is_digit(c); });
  auto key = wanted.csr.empty() ? private_key_ptr() : requested_key(wanted.csr);
  if (!key)
    return key.failure();
  auto made = *key ? certificate_maker(*std::move(key)) : certificate_maker();
  made.name(mesh_name(std::move(name), "svc.default", authority.cluster_id));
  return sign_for_mesh(made, key_id(made.one()), leaf_names(wanted), authority,
                       wanted.ttl, wanted.now);
}

} // namespace praetor::http
