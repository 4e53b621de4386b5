#include "http/pki/mesh_certificates.hpp"

#include "http/pki/certificates.hpp"

#include <doctest/doctest.h>

#include <openssl/x509v3.h>

namespace mesh_certificates_test {

using namespace praetor;
using namespace praetor::http;

constexpr std::int64_t now = 1'800'000'000;
const std::string cluster = "0a6cee96-db57-7716-99c7-d5a5dd8fddea";

model::mesh_authority authority() {
  model::mesh_authority made;
  made.cluster_id = cluster;
  auto root = issue_root({{}, cluster, 7, now, nullptr});
  REQUIRE(root);
  made.roots.push_back(*root);
  return made;
}

certificate_ptr parsed(const std::string& pem) {
  auto all = parse_certificates(pem);
  REQUIRE_FALSE(all.empty());
  return std::move(all.front());
}

bool is_signed_by(const std::string& one, const std::string& by) {
  auto issuer = parsed(by);
  return X509_verify(parsed(one).get(), X509_get0_pubkey(issuer.get())) == 1;
}

std::string fault(const std::string& config) {
  auto read = read_authority_settings(config);
  return read ? "" : read.failure().text;
}

TEST_CASE("a root vouches for itself and for the services of its mesh") {
  auto mesh = authority();
  auto& root = *mesh.active();
  CHECK(root.id.size() == 20 * 3 - 1);
  CHECK(root.signing_key_id.size() == 32 * 3 - 1);
  CHECK(root.key_type == "ec");
  CHECK(root.key_bits == 256);
  CHECK(root.not_before == "2027-01-15T08:00:00Z");
  CHECK(is_signed_by(root.certificate, root.certificate));
  auto leaf = issue_leaf({mesh, "dc1", "web x", std::chrono::hours(72), now});
  REQUIRE(leaf);
  CHECK(leaf->uri ==
        "spiffe://" + cluster + ".consul/ns/default/dc/dc1/svc/web%20x");
  CHECK(leaf->valid_before - leaf->valid_after == 72 * 3600);
  CHECK(leaf->valid_after < now);
  CHECK(leaf->key.starts_with("-----BEGIN EC PRIVATE KEY-----\n"));
  CHECK(is_signed_by(leaf->certificate, root.certificate));
  CHECK(parse_key_pair(leaf->certificate, leaf->key));
  auto certificate = parsed(leaf->certificate);
  CHECK(X509_check_purpose(certificate.get(), X509_PURPOSE_SSL_SERVER, 0) == 1);
  CHECK(X509_check_purpose(certificate.get(), X509_PURPOSE_SSL_CLIENT, 0) == 1);
}

TEST_CASE("each of many roots signs with its own key, and no other") {
  const auto first = authority();
  const auto issue = [](const model::mesh_authority& mesh) {
    return issue_leaf({mesh, "dc1", "web", std::chrono::hours(1), now});
  };
  for (int count = 0; count < 70; ++count) {
    auto other = authority();
    for (const auto& mesh : {first, other}) {
      const auto leaf = issue(mesh);
      REQUIRE(leaf);
      CHECK(is_signed_by(leaf->certificate, mesh.active()->certificate));
    }
    other.roots[0].private_key = first.active()->private_key;
    CHECK_FALSE(issue(other));
  }
}

TEST_CASE("the old root vouches for the new one") {
  auto mesh = authority();
  auto& old = mesh.roots.front();
  auto next = issue_root({{}, cluster, 9, now, &old});
  REQUIRE(next);
  REQUIRE(next->intermediates.size() == 1);
  CHECK(is_signed_by(next->intermediates[0], old.certificate));
  CHECK_FALSE(next->id == old.id);
  old.active = false;
  mesh.roots.push_back(*next);
  auto leaf = issue_leaf({mesh, "dc1", "web", std::chrono::hours(1), now});
  REQUIRE(leaf);
  CHECK(parse_certificates(leaf->certificate).size() == 2);
}

TEST_CASE("a key that is given is used") {
  authority_settings settings;
  settings.private_key = authority().active()->private_key;
  auto one = issue_root({settings, cluster, 1, now, nullptr});
  auto two = issue_root({settings, cluster, 2, now, nullptr});
  REQUIRE(one);
  REQUIRE(two);
  CHECK(one->signing_key_id == two->signing_key_id);
  settings.root_certificate = one->certificate;
  auto same = issue_root({settings, cluster, 3, now, nullptr});
  REQUIRE(same);
  CHECK(same->id == one->id);
  settings.private_key = "zap";
  CHECK(issue_root({settings, cluster, 1, now, nullptr}).failure().text ==
        "error generating CA root certificate: error generating CA: error "
        "parsing private key: no PEM-encoded data found");
}

TEST_CASE("the authority's configuration has its bounds") {
  const std::string begins = "error configuring provider: ";
  CHECK(fault("") == "");
  CHECK(fault(R"({"LeafCertTTL":"48h","Foo":1})") == "");
  CHECK(fault(R"({"LeafCertTTL":"zz"})") ==
        begins + "error decoding config: 1 error(s) decoding:\n\n* error "
                 "decoding 'LeafCertTTL': time: invalid duration \"zz\"");
  CHECK(fault(R"({"LeafCertTTL":"1m"})") ==
        begins + "leaf cert TTL must be greater or equal than 1h0m0s");
  CHECK(fault(R"({"LeafCertTTL":"9000h"})") ==
        begins + "leaf cert TTL must be less than 8760h0m0s");
  CHECK(fault(R"({"PrivateKeyType":"zap"})") ==
        begins + "private key type must be either 'ec' or 'rsa'");
  CHECK(fault(R"({"PrivateKeyType":"rsa","PrivateKeyBits":1024})") ==
        begins + "RSA key length must be 2048 or 4096 bits");
  CHECK(fault(R"({"RootCert":"x"})") ==
        begins + "must provide a private key when providing a root cert");
  CHECK(complete_authority_config(R"({"leaf_cert_ttl":"24h"})") ==
        R"({"IntermediateCertTTL":"8760h","LeafCertTTL":"24h",)"
        R"("RootCertTTL":"87600h",)"
        R"("RotationPeriod":"2160h"})");
}

} // namespace mesh_certificates_test
