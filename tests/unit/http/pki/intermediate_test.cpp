#include "http/pki/intermediate.hpp"

#include "http/pki/agent_certificates.hpp"
#include "http/pki/mesh_certificates.hpp"

#include <doctest/doctest.h>

#include <openssl/x509v3.h>

namespace intermediate_test {

using namespace praetor;
using namespace praetor::http;

constexpr std::int64_t now = 1'800'000'000;
constexpr span year = std::chrono::hours(8760);

model::mesh_authority primary() {
  model::mesh_authority made;
  made.cluster_id = "0a6cee96-db57-7716-99c7-d5a5dd8fddea";
  auto root = issue_root({{}, made.cluster_id, 7, now, nullptr});
  REQUIRE(root);
  made.roots.push_back(*root);
  return made;
}

// The primary's authority as a secondary datacenter has it.
model::mesh_authority secondary(const model::mesh_authority& of) {
  auto asked = make_signing_request();
  REQUIRE(asked);
  auto chain = issue_intermediate(of, asked->request, year, now);
  REQUIRE(chain);
  auto copied = of;
  copied.roots[0].private_key.clear();
  CHECK(needs_intermediate(copied.roots[0], now));
  auto root = with_intermediate(copied.roots[0], *chain, asked->key);
  REQUIRE(root);
  copied.roots[0] = *root;
  return copied;
}

// Whether a peer that trusts only the root accepts the chain.
bool is_trusted(const std::string& chain, const model::mesh_root& root) {
  auto given = parse_certificates(chain);
  auto trusted = parse_certificates(root.certificate);
  REQUIRE(!given.empty());
  auto* store = X509_STORE_new();
  X509_STORE_add_cert(store, trusted.at(0).get());
  auto* between = sk_X509_new_null();
  for (std::size_t i = 1; i < given.size(); ++i)
    sk_X509_push(between, given[i].get());
  auto* context = X509_STORE_CTX_new();
  X509_STORE_CTX_init(context, store, given[0].get(), between);
  X509_STORE_CTX_set_time(context, 0, now);
  bool good = X509_verify_cert(context) == 1;
  X509_STORE_CTX_free(context);
  sk_X509_free(between);
  X509_STORE_free(store);
  return good;
}

TEST_CASE("who trusts the root trusts what an intermediate certificate signs") {
  auto mesh = primary();
  auto other = secondary(mesh);
  auto leaf = issue_leaf({other, "dc2", "web", std::chrono::hours(72), now});
  REQUIRE(leaf);
  CHECK(leaf->uri.ends_with("/dc/dc2/svc/web"));
  CHECK(is_trusted(leaf->certificate, *mesh.active()));
  CHECK_FALSE(is_trusted(leaf->certificate, *primary().active()));
  auto asked = make_signing_request();
  auto agent = issue_agent_certificate(
      {other, "dc2", "n", {}, {}, asked->request, std::chrono::hours(1), now});
  REQUIRE(agent);
  CHECK(is_trusted(agent->certificate, *mesh.active()));
  // No further authority may be below it.
  auto third = issue_intermediate(other, asked->request, year, now);
  REQUIRE(third);
  other.roots[0].intermediates.insert(other.roots[0].intermediates.begin(),
                                      *third);
  other.roots[0].private_key = asked->key;
  auto too_far = issue_leaf({other, "dc3", "web", std::chrono::hours(72), now});
  REQUIRE(too_far);
  CHECK_FALSE(is_trusted(too_far->certificate, *mesh.active()));
}

TEST_CASE("an intermediate certificate is renewed at half of its time") {
  auto mesh = primary();
  CHECK_FALSE(needs_intermediate(*mesh.active(), now + 9LL * 365 * 24 * 3600));
  auto copied = secondary(mesh);
  auto& root = *copied.active();
  auto half =
      std::chrono::duration_cast<std::chrono::seconds>(year).count() / 2;
  CHECK_FALSE(needs_intermediate(root, now + half - 100));
  CHECK(needs_intermediate(root, now + half + 100));
}

TEST_CASE("no leaf outlives the intermediate certificate") {
  auto other = secondary(primary());
  auto late = now + 360LL * 24 * 3600;
  auto leaf = issue_leaf({other, "dc2", "web", year, late});
  REQUIRE(leaf);
  CHECK(leaf->valid_before ==
        now + std::chrono::duration_cast<std::chrono::seconds>(year).count());
}

TEST_CASE("certificates that belong to another key or root are refused") {
  auto mesh = primary();
  auto asked = make_signing_request();
  auto chain = issue_intermediate(mesh, asked->request, year, now);
  REQUIRE(chain);
  auto& root = *mesh.active();
  CHECK_FALSE(with_intermediate(root, *chain, make_signing_request()->key));
  CHECK_FALSE(with_intermediate(root, "zap", asked->key));
  CHECK(with_intermediate(*primary().active(), *chain, asked->key)
            .failure()
            .text.starts_with("the intermediate certificate is not signed by"));
  CHECK_FALSE(issue_intermediate(mesh, "zap", year, now));
}

} // namespace intermediate_test
