#include "protocol/model/acl/builtin_policies.hpp"
#include "storage/state/store.hpp"

#include <doctest/doctest.h>

namespace acl_table_test {

using namespace praetor;
using namespace praetor::storage;
using namespace praetor::model;

std::string id(char last) {
  return std::string("10000000-0000-4000-8000-00000000000") + last;
}

struct world {
  storage::state now;
  change_set changes;

  template <class Change>
  std::string run(Change what) {
    changes = {};
    auto done =
        apply(now, now.applied + 1, acl_change{std::move(what)}, changes);
    now.acl.check_invariants();
    return done.failure.text;
  }
  std::string policy(char which, const std::string& name,
                     const std::string& rules = "", bool must_exist = false) {
    acl_policy made;
    made.id = id(which);
    made.name = name;
    made.rules = rules;
    return run(acl_policy_put{made, must_exist});
  }
  acl_token_put token(char which) const {
    acl_token_put made;
    made.token.accessor = id(which);
    made.token.secret = id(which);
    made.token.secret[0] = '2';
    made.now = 1'000'000'000;
    return made;
  }
  std::string secret(char which) const { return token(which).token.secret; }
};

using kind = acl_token_put::kind;

TEST_CASE("tokens are found by both their ids and name their policies") {
  world w;
  CHECK(w.policy('a', "p") == "");
  auto asked = w.token('1');
  asked.policies = {{"", "P"}, {id('a'), ""}};
  CHECK(w.run(asked) == "");
  CHECK_FALSE(w.changes.topics.empty());
  auto found = w.now.acl.token(id('1'));
  REQUIRE(found);
  CHECK(found == w.now.acl.token_of_secret(w.secret('1')));
  CHECK(found->grants.policies == std::vector<std::string>{id('a')});
  CHECK(found->created == 2);
  CHECK(found->hash.size() == 32);
  asked = w.token('2');
  asked.policies = {{"", "nope"}};
  CHECK(w.run(asked) == "No such ACL policy with name \"nope\"");
  CHECK(w.changes.empty());
}

TEST_CASE("ids are nobody else's, and some are reserved") {
  world w;
  CHECK(w.run(w.token('1')) == "");
  CHECK(w.run(w.token('1')) == "Invalid Token: AccessorID is already in use");
  auto asked = w.token('2');
  asked.token.secret = w.secret('1');
  CHECK(w.run(asked) == "Invalid Token: SecretID is already in use");
  asked.token.secret = "zz";
  CHECK(w.run(asked) == "Invalid Token: SecretID is not a valid UUID");
  asked = w.token('2');
  asked.token.accessor = "00000000-0000-0000-0000-0000000000aa";
  CHECK(w.run(asked) == "Invalid Token: UUIDs with the prefix "
                        "\"00000000-0000-0000-0000-0000000000\" are reserved");
}

TEST_CASE("a token's life has limits, and ends") {
  world w;
  auto asked = w.token('1');
  asked.ttl = std::chrono::seconds(59);
  CHECK(w.run(asked) ==
        "ExpirationTime cannot be less than 1m0s in the future (was 59s)");
  asked.ttl = std::chrono::hours(25);
  CHECK(w.run(asked) == "ExpirationTime cannot be more than 24h0m0s in the "
                        "future (was 25h0m0s)");
  asked.ttl = std::chrono::minutes(1);
  CHECK(w.run(asked) == "");
  auto end = asked.now + asked.ttl.count();
  CHECK_FALSE(w.now.acl.has_expired(end - 1));
  CHECK(w.now.acl.has_expired(end));
  acl_remove reap{acl_remove::kind::expired_tokens, {}, {}, end - 1};
  CHECK(w.run(reap) == "");
  CHECK(w.now.acl.token(id('1')));
  reap.now = end;
  CHECK(w.run(reap) == "");
  CHECK_FALSE(w.now.acl.token(id('1')));
  CHECK_FALSE(w.now.acl.has_expired(end));
}

TEST_CASE("an update keeps what a token is") {
  world w;
  auto asked = w.token('1');
  asked.ttl = std::chrono::minutes(5);
  CHECK(w.run(asked) == "");
  acl_token_put update;
  update.how = kind::update;
  update.token.accessor = id('1');
  update.token.description = "d";
  CHECK(w.run(update) == "");
  auto now = w.now.acl.token(id('1'));
  CHECK(now->description == "d");
  CHECK(now->secret == w.secret('1'));
  CHECK(now->expires == asked.now + asked.ttl.count());
  CHECK(now->created == 1);
  auto wrong = update;
  wrong.token.secret = w.secret('2');
  CHECK(w.run(wrong) == "Changing a tokens SecretID is not permitted");
  wrong = update;
  wrong.token.local = true;
  CHECK(w.run(wrong) == "cannot toggle local mode of " + id('1'));
  wrong = update;
  wrong.token.accessor = id('9');
  CHECK(w.run(wrong) == "Cannot find token \"" + id('9') + "\"");
}

TEST_CASE("the first token is given once, and again to who knows the index") {
  world w;
  CHECK(w.run(acl_begin{"", id('0'), 5}) == "");
  auto asked = w.token('1');
  asked.how = kind::bootstrap;
  CHECK(w.run(asked) == "");
  asked = w.token('2');
  asked.how = kind::bootstrap;
  CHECK(w.run(asked) == "Permission denied: ACL bootstrap no longer allowed "
                        "(reset index: 2)");
  asked.reset_index = 7;
  CHECK(w.run(asked) == "Invalid bootstrap reset index (specified 7, reset "
                        "index: 2)");
  asked.reset_index = 2;
  CHECK(w.run(asked) == "");
  CHECK(w.now.acl.token(id('2'))->grants.policies ==
        std::vector<std::string>{management_policy_id});
}

TEST_CASE("a cluster begins once") {
  world w;
  acl_begin begin{"master", id('1'), 5};
  CHECK(w.run(begin) == "");
  CHECK(w.now.acl.token_of_secret("master")->type == "management");
  CHECK(w.now.acl.token_of_secret(anonymous_secret)->accessor ==
        anonymous_token_id);
  CHECK(w.now.acl.policy_named("global-management"));
  CHECK(w.now.acl.indexes().bootstrap == 1);
  CHECK(w.run(begin) == "");
  CHECK(w.changes.empty());
  CHECK(w.run(acl_remove{
            acl_remove::kind::policy, management_policy_id, {}, 0}) ==
        "Delete operation not permitted on the builtin global-management "
        "policy");
}

TEST_CASE("names of policies and roles are unique and well formed") {
  world w;
  CHECK(w.policy('a', "p") == "");
  CHECK(w.policy('b', "P") ==
        "Invalid Policy: A Policy with Name \"P\" already exists");
  CHECK(w.policy('b', "") == "Invalid Policy: no Name is set");
  CHECK(w.policy('b', "a b").starts_with("Invalid Policy: invalid Name."));
  CHECK(w.policy('b', "q", "operator = 1") == "Invalid operator policy: \"1\"");
  CHECK(w.policy('b', "q", "", true) == "cannot find policy " + id('b'));
  CHECK(w.policy('a', "renamed", "", true) == "");
  CHECK_FALSE(w.now.acl.policy_named("p"));
  acl_role role;
  role.id = id('c');
  role.name = "r";
  CHECK(w.run(acl_role_put{role, {{"", "renamed"}}, false}) == "");
  CHECK(w.now.acl.role_named("r")->grants.policies.size() == 1);
}

TEST_CASE("with an auth method go its rules and its tokens") {
  world w;
  acl_auth_method method;
  method.name = "m";
  method.type = "jwt";
  CHECK(w.run(acl_auth_method_put{method, "no key"}) ==
        "Invalid Auth Method: no key");
  CHECK(w.run(acl_auth_method_put{method, {}}) == "");
  acl_binding_rule rule;
  rule.id = id('b');
  rule.auth_method = "m";
  rule.bind_type = "service";
  rule.bind_name = "web";
  CHECK(w.run(acl_binding_rule_put{rule, false}) == "");
  auto login = w.token('1');
  login.how = kind::login;
  login.token.auth_method = "m";
  CHECK(w.run(login).starts_with("Permission denied: no binding rule"));
  login.token.grants.services = {{"web", {}}};
  CHECK(w.run(login) == "");
  acl_remove logout{acl_remove::kind::login_token, w.secret('1'), {}, 0};
  auto copy = w;
  CHECK(copy.run(logout) == "");
  CHECK(copy.run(logout) == "ACL not found");
  CHECK(w.run(acl_remove{acl_remove::kind::auth_method, "m", {}, 0}) == "");
  CHECK_FALSE(w.now.acl.binding_rule(id('b')));
  CHECK_FALSE(w.now.acl.token(id('1')));
}

TEST_CASE("nobody deletes the token that is used for it") {
  world w;
  CHECK(w.run(w.token('1')) == "");
  acl_remove asked{acl_remove::kind::token, id('1'), w.secret('1'), 0};
  CHECK(w.run(asked) == "Deletion of the request's authorization token is not "
                        "permitted");
  asked.secret = "another";
  CHECK(w.run(asked) == "");
  CHECK(w.run(asked) == "");
}

TEST_CASE("the old interface knows tokens by their secrets") {
  world w;
  acl_token_put asked;
  asked.how = kind::legacy;
  asked.token.accessor = id('1');
  asked.token.secret = "any text";
  asked.token.type = "client";
  asked.token.rules = R"(key "a" { policy = "read" })";
  CHECK(w.run(asked) == "");
  acl_token_put copy;
  copy.how = kind::legacy;
  copy.source = "any text";
  copy.token.accessor = id('2');
  copy.token.secret = "another";
  CHECK(w.run(copy) == "");
  CHECK(w.now.acl.token_of_secret("another")->rules == asked.token.rules);
  asked.token.type = "zap";
  CHECK(w.run(asked) == "Invalid ACL Type");
}

TEST_CASE("the built-in policy for readers is made, and stays as it is") {
  world w;
  auto made = *builtin_policy(read_only_policy_id);
  CHECK(w.run(put_policy(made, false)) == "");
  auto found = w.now.acl.policy_named("builtin/global-read-only");
  REQUIRE(found);
  CHECK(found->rules.find("write") == found->rules.npos);
  CHECK(w.run(acl_remove{acl_remove::kind::policy, made.id, {}, 0}) ==
        "Delete operation not permitted on the builtin "
        "builtin/global-read-only policy");
  auto changed = made;
  changed.rules = "";
  CHECK(w.run(put_policy(changed, true)) ==
        "Changing the Rules for the builtin builtin/global-read-only policy is "
        "not permitted");
  made.description = "d";
  CHECK(w.run(put_policy(made, true)) == "");
}

TEST_CASE("one slash divides names, but not in the logs of the first release") {
  world w;
  auto put = [&](const std::string& name) {
    return w.run(put_policy({.id = id('a'), .name = name}, false));
  };
  const std::string invalid = "Invalid Policy: invalid Name. ";
  CHECK(put("a/b/c") == invalid + "Only alphanumeric characters, a single '/', "
                                  "'-' and '_' are allowed");
  for (auto* name : {"/a", "builtin/a"})
    CHECK(put(name) ==
          invalid + "Names cannot be prefixed with '/' or 'builtin/'");
  CHECK(w.policy('a', "team/web") ==
        invalid + "Only alphanumeric characters, '-' and '_' are allowed");
  CHECK(put("team/web") == "");
}

TEST_CASE("rules for accounts of Kubernetes name what is known of them") {
  world w;
  acl_auth_method method{.name = "k", .type = "kubernetes"};
  CHECK(w.run(acl_auth_method_put{method, {}}) == "");
  acl_binding_rule rule{.id = id('b'),
                        .auth_method = "k",
                        .selector = "serviceaccount.namespace == default",
                        .bind_type = "service",
                        .bind_name = "${serviceaccount.name}"};
  const std::string invalid = "invalid Binding Rule: Selector is invalid: ";
  CHECK(w.run(acl_binding_rule_put{rule, false}) ==
        invalid + "Selector \"serviceaccount\" is not valid");
  CHECK(w.run(put_rule(rule, "kubernetes", false)) == "");
  rule.selector = "value.name == x";
  CHECK(w.run(put_rule(rule, "kubernetes", false)) ==
        invalid + "Selector \"value\" is not valid");
}

} // namespace acl_table_test
