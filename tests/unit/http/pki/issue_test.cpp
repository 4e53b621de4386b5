#include "http/pki/issue.hpp"

#include <doctest/doctest.h>

#include <openssl/x509v3.h>

namespace praetor::http {
namespace issue_test {

key_pair authority_for(std::vector<std::string> names) {
  auto made = issue_authority({"An authority", 3, std::move(names)});
  REQUIRE(made);
  auto read = parse_key_pair(made->certificate, made->key);
  REQUIRE(read);
  return *std::move(read);
}

// OpenSSL's result of a verification by that authority.
int verified(const key_pair& authority, X509* one) {
  auto* trusted = X509_STORE_new();
  X509_STORE_add_cert(trusted, authority.chain[0].get());
  auto* work = X509_STORE_CTX_new();
  X509_STORE_CTX_init(work, trusted, one, nullptr);
  X509_verify_cert(work);
  auto found = X509_STORE_CTX_get_error(work);
  X509_STORE_CTX_free(work);
  X509_STORE_free(trusted);
  return found;
}

TEST_CASE("an authority vouches for what it issues, with names and addresses") {
  auto authority = authority_for({});
  certificate_request wanted{"server.dc1.consul",
                             3,
                             {"server.dc1.consul", "localhost"},
                             {"127.0.0.1"},
                             false};
  auto made = issue_certificate(wanted, authority);
  REQUIRE(made);
  CHECK(made->key.starts_with("-----BEGIN EC PRIVATE KEY-----\n"));
  auto own = parse_key_pair(made->certificate, made->key);
  REQUIRE(own);
  auto* one = own->chain[0].get();
  CHECK(verified(authority, one) == X509_V_OK);
  CHECK(X509_check_host(one, "localhost", 0, 0, nullptr) == 1);
  CHECK(X509_check_host(one, "other", 0, 0, nullptr) == 0);
  CHECK(X509_check_ip_asc(one, "127.0.0.1", 0) == 1);
  CHECK(X509_check_purpose(one, X509_PURPOSE_SSL_SERVER, 0) == 1);
  CHECK(X509_check_purpose(one, X509_PURPOSE_SSL_CLIENT, 0) == 1);
  CHECK(verified(authority_for({}), one) != X509_V_OK);
}

TEST_CASE("an authority with constraints vouches for their names alone") {
  auto authority = authority_for({"consul", "localhost"});
  auto issued = [&](const std::string& name) {
    auto made = issue_certificate({name, 3, {name}, {}, true}, authority);
    REQUIRE(made);
    auto own = parse_key_pair(made->certificate, made->key);
    REQUIRE(own);
    return verified(authority, own->chain[0].get());
  };
  CHECK(issued("client.dc1.consul") == X509_V_OK);
  CHECK(issued("client.dc1.other") == X509_V_ERR_PERMITTED_VIOLATION);
}

TEST_CASE("what cannot be in a certificate is told") {
  auto authority = authority_for({});
  CHECK_FALSE(
      issue_certificate({"x", 3, {"x"}, {"no address"}, false}, authority));
}

} // namespace issue_test
} // namespace praetor::http
