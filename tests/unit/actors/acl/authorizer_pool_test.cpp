#include "actors/acl/authorizer_pool.hpp"

#include "protocol/base/prng.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

namespace authorizer_pool_test {

using namespace praetor;
using model::access;
using model::resource;

constexpr const char* names[] = {"", "a", "A", "ab", "aB", "abc", "b", "*"};

model::acl_policy_ptr policy_with(std::string rules) {
  return std::make_shared<const model::acl_policy>(
      model::acl_policy{.rules = std::move(rules)});
}

std::string random_policy(prng& random) {
  auto pick = [&](const auto& list) {
    return std::string(list[random.below(std::size(list))]);
  };
  const char* levels[] = {"deny", "read", "read", "write", "write"};
  const char* kinds[] = {"key", "key_prefix", "service", "service_prefix"};
  const char* unnamed[] = {"acl", "operator", "mesh"};
  auto text = pick(unnamed) + " = \"" + pick(levels) + "\"\n";
  for (auto count = random.below(4); count > 0; --count) {
    auto kind = pick(kinds);
    text += kind + " \"" + pick(names) + "\" { policy = \"" + pick(levels);
    if (kind.starts_with("service") && random.below(3) == 0)
      text += "\" intentions = \"" + pick(levels);
    text += "\" }\n";
  }
  return text;
}

std::string decisions_of(const model::authorizer& token) {
  std::string decisions;
  auto add = [&](bool is_allowed) { decisions += is_allowed ? 'y' : 'n'; };
  for (auto what : {resource::key, resource::service, resource::intention}) {
    add(token.allows_reading_any(what));
    add(token.allows_reading_all(what));
  }
  for (const char* name : names) {
    add(token.allows_tree(name));
    add(token.allows_reading_below(name));
    for (auto what : {resource::key, resource::service, resource::intention,
                      resource::acl, resource::mesh, resource::peering})
      for (auto wanted : {access::read, access::write})
        add(token.allows(what, name, wanted));
  }
  add(token.allows_any_write());
  add(token.allows_any_service_write());
  return decisions;
}

TEST_CASE("shared policies decide like their merged rules, on every agent") {
  prng random(tests::seed());
  actors::authorizer_pool server;
  actors::authorizer_pool client;
  for (int round = 0; round < 100; ++round) {
    storage::token_rules rules{
        .own = *model::parse_acl_rules(random_policy(random))};
    auto merged = rules.own;
    for (auto count = random.below(actors::policy_layers_max + 4); count > 0;
         --count) {
      rules.policies.push_back(policy_with(random_policy(random)));
      merge(merged, *model::parse_acl_rules(rules.policies.back()->rules));
    }
    bool by_default = round % 2 == 0;
    auto expected = decisions_of({merged, by_default});
    auto compiled = server.compile(rules, by_default);
    auto text = compiled->text();
    CAPTURE(text);
    REQUIRE(decisions_of(compiled->authorizer) == expected);
    auto received = *client.parse(text, by_default);
    REQUIRE(decisions_of(received->authorizer) == expected);
    REQUIRE(received->text() == text);
    // Earlier releases parse the sections as one policy.
    REQUIRE(*model::parse_acl_rules(text) == merged);
  }
}

TEST_CASE("a token with its own identity does not copy a shared policy") {
  std::string text;
  for (int i = 0; i < 50; ++i)
    text += "service \"s" + std::to_string(i) + "\" { policy = \"read\" }\n";
  actors::authorizer_pool server;
  actors::authorizer_pool client;
  auto compile = [&](const char* service) {
    return server.compile(
        {{policy_with(text)}, rules_of(model::service_identity{service, {}})},
        false);
  };
  auto web = compile("web");
  auto api = compile("api");
  CHECK(compile("web") == web);
  CHECK(web->policies == api->policies);
  CHECK(web->authorizer.id() != api->authorizer.id());
  CHECK(web->authorizer.unshared_rules() < 10);
  auto received = *client.parse(web->text(), false);
  CHECK(received->authorizer.unshared_rules() < 10);
  CHECK(received->policies == (*client.parse(api->text(), false))->policies);
  const std::weak_ptr policy = web->policies.at(0);
  web = api = nullptr;
  CHECK(policy.expired());
}

TEST_CASE("rules with an invalid section are rejected") {
  actors::authorizer_pool pool;
  CHECK_FALSE(pool.parse("key {\n# end of policy\nacl = \"write\"\n", true));
}

} // namespace authorizer_pool_test
