#include "http/pki/host_certificates.hpp"

#include "http/pki/agent_certificates.hpp"
#include "http/pki/maker.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/enrollment/rotation.hpp"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <openssl/sha.h>
#include <set>

namespace praetor::http {
namespace {

constexpr std::int64_t agent_ca_seconds = std::int64_t{3650} * 24 * 3600;
/// Trust comes from the CA's key. A later start would only lock out outside
/// programs whenever a clock is wrong.
constexpr std::int64_t host_certificate_start = 0;
constexpr std::string_view host_name_prefix = "praetor host ";

// Empty after a failure, which matches no stored pin or ID.
std::string hex_digest(std::string_view bytes) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  if (EVP_Digest(bytes.data(), bytes.size(), digest.data(), nullptr,
                 EVP_sha256(), nullptr) != 1)
    return {};
  return to_hex(std::string(digest.begin(), digest.end()));
}

result<issued_pair> sign_agent_ca(certificate_maker& maker, X509* issuer,
                                  EVP_PKEY* key) {
  maker.extend(
      {{NID_key_usage, "critical,digitalSignature,keyCertSign,cRLSign"},
       {NID_basic_constraints, "critical,CA:TRUE"}},
      issuer);
  return maker.sign(issuer, key);
}

/// Returns a certificate for the same CA that `signer` has signed.
result<std::string> endorse_agent_ca(const std::string& pem,
                                     const model::agent_ca& signer) {
  auto issuer = parse_key_pair(signer.certificate, signer.key);
  if (!issuer)
    return issuer.failure();
  auto subjects = parse_certificates(pem);
  if (subjects.empty())
    return bad_input("the agent CA's certificate is not valid PEM");
  auto* subject = subjects.front().get();
  certificate_maker maker{private_key_ptr(X509_get_pubkey(subject))};
  static_cast<void>(maker.number());
  maker.valid(host_certificate_start, validity_of(*subject).before);
  maker.copy_subject(*subject);
  maker.extend({{NID_authority_key_identifier, "keyid,issuer"}},
               issuer->chain.front().get());
  auto issued =
      sign_agent_ca(maker, issuer->chain.front().get(), issuer->key.get());
  ERR_clear_error(); // `sign` also tries to encode the private key
  if (!issued)
    return issued.failure();
  return issued->certificate;
}

// After a restore, some hosts and join tokens know only a CA that is not in the
// lineage. TLS verifiers need one linear chain, so that CA is added at the end.
result<std::vector<std::string>>
server_chain(const model::cluster_trust& trust) {
  auto chain = trust.lineage;
  std::set<std::string> pins;
  for (const auto& certificate : parse_certificates(join_with(chain, "")))
    pins.insert(pin_of(*certificate));
  // If the next CA signed the old ones, their keys would outlast the rotation.
  if (auto progress = model::rotation_of(trust);
      progress.running.ca &&
      progress.phase == model::rotation_phase::installing)
    pins.insert(trust.authorities.back().pin);
  for (const auto& ca : trust.authorities) {
    if (pins.contains(ca.pin) || ca.key.empty())
      continue;
    if (!chain.empty()) {
      auto link = endorse_agent_ca(chain.back(), ca);
      if (!link)
        return link.failure();
      chain.back() = *link;
    }
    chain.push_back(ca.certificate);
  }
  return chain;
}

result<subject_names> host_names(const model::cluster_trust& trust,
                                 const model::host_record& host,
                                 const model::host_request& request,
                                 std::string_view domain) {
  model::mesh_authority trust_domain;
  trust_domain.cluster_id = trust.cluster_id;
  auto names = agent_names({.authority = trust_domain,
                            .datacenter = host.datacenter,
                            .node = host.node,
                            .dns_names = request.dns_names,
                            .addresses = request.addresses,
                            .request = {}});
  if (!names)
    return names;
  if (domain.ends_with('.'))
    domain.remove_suffix(1);
  // A host that is joining knows only the default domain.
  for (auto suffix : std::set<std::string_view>{domain, "consul"}) {
    if (host.role == model::host_role::server) {
      auto name = "server." + host.datacenter + "." + std::string(suffix);
      names->uri.clear(); // it marks a client agent
      names->dns.push_back(name);
      names->dns.push_back(host.node + "." + name);
      continue;
    }
    for (const auto& name : request.dns_names)
      if (may_name_server(name, suffix))
        return fail(errc::denied, "enrollment.dns_sans: \"" + name +
                                      "\" is reserved for servers");
  }
  return names;
}

result<model::agent_ca> self_sign_agent_ca(certificate_maker maker,
                                           std::int64_t now) {
  maker.name("praetor Agent CA " + maker.number());
  maker.valid(host_certificate_start, now + agent_ca_seconds);
  maker.extend({{NID_subject_key_identifier, "hash"}}, maker.one());
  auto issued = sign_agent_ca(maker, maker.one(), maker.key());
  if (!issued)
    return issued.failure();
  return import_agent_ca(*issued, now);
}

} // namespace

result<model::agent_ca> make_agent_ca(std::int64_t now) {
  return self_sign_agent_ca({}, now);
}

result<model::agent_ca> derive_agent_ca(std::string_view secret_hash,
                                        std::int64_t now) {
  auto scalar = hex_digest("praetor CA " + std::string(secret_hash));
  scalar.replace(0, 1, "7"); // keeps it below the order of the curve
  // An ECPrivateKey of RFC 5915 on P-256. OpenSSL computes the public key.
  const auto hex = "30310201010420" + scalar + "a00a06082a8648ce3d030107";
  std::vector<unsigned char> der(hex.size() / 2);
  const auto* start = der.data();
  private_key_ptr key;
  if (OPENSSL_hexstr2buf_ex(der.data(), der.size(), nullptr, hex.c_str(), 0) ==
      1)
    key.reset(d2i_PrivateKey(EVP_PKEY_EC, nullptr, &start, std::ssize(der)));
  if (!key)
    return fail(errc::io, "failed to derive a key from the join token");
  return self_sign_agent_ca(certificate_maker(std::move(key)), now);
}

result<model::agent_ca> import_agent_ca(const issued_pair& pem,
                                        std::int64_t now) {
  auto pair = parse_key_pair(pem.certificate, pem.key);
  if (!pair)
    return bad_input("invalid CA certificate or key: " + pair.failure().text);
  auto& certificate = *pair->chain.front();
  if (X509_check_ca(&certificate) == 0)
    return bad_input("the certificate is not that of a CA");
  if (auto expiry = validity_of(certificate).before; expiry <= now)
    return bad_input("the CA expired at " + format_time(expiry));
  auto key = to_pem(pair->key.get());
  if (key.empty())
    return bad_input("the CA must have an RSA or ECDSA key");
  return model::agent_ca{.pin = pin_of(certificate),
                         .certificate = to_pem(&certificate),
                         .key = key};
}

status activate_agent_ca(model::cluster_trust& trust, std::string_view pin) {
  auto& all = trust.authorities;
  auto next = std::ranges::find(all, pin, &model::agent_ca::pin);
  if (next == all.end())
    return fail(errc::not_found, "the CA to activate is not trusted");
  if (next == all.begin())
    return {};
  auto link = endorse_agent_ca(next->certificate, all.front());
  if (!link)
    return link.failure();
  trust.lineage.insert(trust.lineage.begin(), *link);
  trust.lineage.resize(std::min(trust.lineage.size(), ca_lineage_max));
  std::rotate(all.begin(), next, next + 1);
  return {};
}

bool is_in_lineage(const model::cluster_trust& trust, std::string_view pin) {
  return std::ranges::any_of(
      parse_certificates(join_with(trust.lineage, "")),
      [&](const auto& certificate) { return pin_of(*certificate) == pin; });
}

status extend_lineage(model::cluster_trust& trust,
                      const model::agent_ca& root) {
  if (trust.lineage.empty() || is_in_lineage(trust, root.pin))
    return {};
  auto link = endorse_agent_ca(trust.lineage.back(), root);
  if (!link)
    return link.failure();
  trust.lineage.back() = *link;
  trust.lineage.push_back(root.certificate);
  return {};
}

status succeed_agent_cas(model::cluster_trust& backup,
                         const model::cluster_trust& running) {
  const auto& signer = backup.authorities.front();
  if (is_in_lineage(running, signer.pin)) {
    backup.authorities = running.authorities;
    backup.lineage = running.lineage;
    return {};
  }
  // Hosts could verify neither a loop, nor a chain beyond a path length limit.
  auto parsed = parse_certificates(signer.certificate);
  if (parsed.empty() || X509_get_pathlen(parsed.front().get()) == 0 ||
      running.lineage.empty() ||
      is_in_lineage(backup, running.authorities.front().pin))
    return {};
  auto lineage = running.lineage;
  lineage.resize(std::min(lineage.size(), ca_lineage_max / 2));
  // Clusters from one generated token have the same root. If the backup's CA
  // signed it, the token's holder could pose as a server to the backup's hosts.
  if (auto root = parse_certificates(lineage.back());
      lineage.size() > 1 && !root.empty() &&
      is_in_lineage(backup, pin_of(*root[0])))
    lineage.pop_back();
  auto link = endorse_agent_ca(lineage.back(), signer);
  auto earlier = server_chain(backup);
  if (!link || !earlier)
    return link ? earlier.failure() : link.failure();
  lineage.back() = *link;
  lineage.insert(lineage.end(), earlier->begin(), earlier->end());
  lineage.resize(std::min(lineage.size(), ca_lineage_max));
  auto authorities = running.authorities;
  // A rotation needs one free place.
  for (const auto& ca : backup.authorities)
    if (authorities.size() + 1 < model::agent_cas_max &&
        !trusts_ca(running, ca.pin))
      authorities.push_back({ca.pin, ca.certificate, ""});
  backup.authorities = std::move(authorities);
  backup.lineage = std::move(lineage);
  return {};
}

result<std::string> issue_host_certificate(const model::cluster_trust& trust,
                                           const model::host_record& host,
                                           const model::host_request& request,
                                           std::string_view domain,
                                           std::int64_t now) {
  PRAETOR_ASSERT(!trust.authorities.empty());
  auto names = host_names(trust, host, request, domain);
  if (!names)
    return names.failure();
  auto key = requested_key(request.signing_request);
  if (!key)
    return key.failure();
  const auto& active = trust.authorities.front();
  auto ca = parse_key_pair(active.certificate, active.key);
  if (!ca)
    return ca.failure();
  certificate_maker maker(*std::move(key));
  static_cast<void>(maker.number());
  maker.name(std::string(host_name_prefix) + host.id);
  // `now` is rounded down, which would shorten a TTL of a few seconds.
  maker.valid(host_certificate_start,
              now + 1 + (trust.certificate_ttl / std::chrono::seconds(1)));
  maker.extend({{NID_key_usage, "critical,digitalSignature"},
                {NID_ext_key_usage, "serverAuth,clientAuth"},
                {NID_basic_constraints, "critical,CA:FALSE"},
                {NID_subject_key_identifier, "hash"},
                {NID_authority_key_identifier, "keyid,issuer"}},
               ca->chain.front().get());
  if (auto ok = maker.names(*names); !ok)
    return ok.failure();
  auto issued = maker.sign(ca->chain.front().get(), ca->key.get());
  ERR_clear_error();
  if (!issued)
    return issued.failure();
  if (host.role == model::host_role::client)
    return issued->certificate;
  auto chain = server_chain(trust);
  if (!chain)
    return chain.failure();
  return issued->certificate + join_with(*chain, "");
}

std::string ca_bundle_of(const model::cluster_trust& trust) {
  std::string bundle;
  for (const auto& ca : trust.authorities)
    bundle += ca.certificate;
  return bundle;
}

std::string pin_of(X509& certificate) {
  unsigned char* der = nullptr;
  auto size = i2d_X509_PUBKEY(X509_get_X509_PUBKEY(&certificate), &der);
  if (size <= 0)
    return {};
  auto pin = hex_digest(std::string(der, std::next(der, size)));
  OPENSSL_free(der);
  return pin;
}

std::string host_id_of(X509& certificate) {
  std::array<char, ub_common_name + 1> text{};
  X509_NAME_get_text_by_NID(X509_get_subject_name(&certificate), NID_commonName,
                            text.data(), static_cast<int>(text.size()));
  const std::string name = text.data();
  return name.starts_with(host_name_prefix)
             ? name.substr(host_name_prefix.size())
             : "";
}

std::string join_secret_hash(std::string_view secret) {
  return hex_digest(secret);
}

std::string join_token_id(std::string_view secret) {
  constexpr std::size_t digits = 12;
  return hex_digest(secret).substr(0, digits);
}

std::string host_id_for(std::string_view credential) {
  constexpr std::size_t digits = 40;
  return hex_digest(credential).substr(0, digits);
}

std::string membership_proof(const model::host_record& host,
                             const std::string& id,
                             const std::string& address) {
  // The truncation also prevents length extension.
  constexpr std::size_t digits = 32;
  return hex_digest(host.agent_token.secret + " " + address + " " + id)
      .substr(0, digits);
}

} // namespace praetor::http
