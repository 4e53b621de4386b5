#include "http/pki/agent_certificates.hpp"

#include "http/pki/mesh_certificates.hpp"

#include <doctest/doctest.h>

#include <openssl/x509v3.h>

namespace agent_certificates_test {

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

agent_certificate_request request_for(const model::mesh_authority& by,
                                      const std::string& request) {
  return {by, "dc1", "web 1", {}, {}, request, std::chrono::hours(72), now};
}

TEST_CASE("an agent's certificate has the key of its request and is signed by "
          "the mesh's root") {
  auto mesh = authority();
  auto asked = make_signing_request();
  REQUIRE(asked);
  auto wanted = request_for(mesh, asked->request);
  wanted.dns_names = {"web.example.org"};
  wanted.addresses = {"10.0.0.7"};
  auto made = issue_agent_certificate(wanted);
  REQUIRE(made);
  CHECK(made->valid_before - made->valid_after == 72 * 3600);
  auto pair = parse_key_pair(made->certificate, asked->key);
  REQUIRE(pair);
  auto* one = pair->chain.front().get();
  auto root = std::move(parse_certificates(mesh.active()->certificate).front());
  CHECK(X509_verify(one, X509_get0_pubkey(root.get())) == 1);
  for (auto* name : {"localhost", "web.example.org"})
    CHECK(X509_check_host(one, name, 0, 0, nullptr) == 1);
  for (auto* address : {"127.0.0.1", "::1", "10.0.0.7"})
    CHECK(X509_check_ip_asc(one, address, 0) == 1);
  CHECK(X509_check_host(one, "server.dc1.consul", 0, 0, nullptr) == 0);
  CHECK(!is_of_service(*one));
  CHECK(is_of_client_agent(*one));
  char name[100] = "";
  X509_NAME_get_text_by_NID(X509_get_subject_name(one), NID_commonName, name,
                            sizeof name);
  CHECK(std::string(name) == "web1.agnt.0a6cee96.consul");
}

TEST_CASE("a certificate of a service is told from one of an agent") {
  auto mesh = authority();
  auto leaf = issue_leaf({mesh, "dc1", "web", std::chrono::hours(72), now});
  REQUIRE(leaf);
  auto shown = std::move(parse_certificates(leaf->certificate).front());
  CHECK(is_of_service(*shown));
  CHECK(!is_of_client_agent(*shown));
}

TEST_CASE("a request that nobody signed, or with names that are none, is "
          "refused") {
  auto mesh = authority();
  auto fault = [&](agent_certificate_request wanted) {
    auto made = issue_agent_certificate(wanted);
    return made ? std::string() : made.failure().text;
  };
  auto asked = make_signing_request();
  REQUIRE(asked);
  auto good = request_for(mesh, asked->request);
  CHECK(fault(good) == "");
  CHECK(fault(request_for(mesh, "")) ==
        "the certificate signing request has no valid signature");
  CHECK(fault(request_for(mesh, asked->key)) ==
        "the certificate signing request has no valid signature");
  auto bad = request_for(mesh, asked->request);
  bad.dns_names = {"a b"};
  CHECK(fault(bad) == "dns_san: \"a b\" is not a valid DNS name");
  bad.dns_names = {};
  bad.addresses = {"10.0.0"};
  CHECK(fault(bad) == "\"10.0.0\" is not a valid IP address");
  bad.addresses.assign(agent_names_max + 1, "10.0.0.1");
  CHECK(fault(bad) == "dns_san and ip_san have 0 and 65 names; the limit is 64 "
                      "for each setting");
}

TEST_CASE("a name is a server's also in capitals or as a pattern") {
  for (auto* name :
       {"server.dc1.consul", "SERVER.dc1.Consul", "*.dc1.consul",
        "server.*.consul", "serv*.dc1.consul", "server.dc1.consul."})
    CHECK_MESSAGE(may_name_server(name, "consul."), name);
  for (auto* name : {"web.dc1.consul", "server.consul", "server.a.b.consul",
                     "server.dc1.example.org", "*.consul"})
    CHECK_MESSAGE(!may_name_server(name, "consul"), name);
}

} // namespace agent_certificates_test
