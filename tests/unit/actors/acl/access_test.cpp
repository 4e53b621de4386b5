#include "actors/acl/access.hpp"

#include "actors/acl/agent_access.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "tests/support/actor_world.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace access_test {

using model::access;
using model::resource;

struct access_fixture {
  tests::hand_clock time;
  std::shared_ptr<token_store> own =
      std::make_shared<token_store>(own_tokens{"", "", "master", ""});
  storage::state now;

  access_control make(bool asks_others) {
    access_rules rules;
    rules.allows_by_default = false;
    rules.datacenter = "dc1";
    rules.node = "n1";
    rules.asks_others = asks_others;
    return {rules, own, &time};
  }
  void run(model::acl_change what) {
    model::change_set changes;
    auto done = storage::apply(now, now.applied + 1, what, changes);
    REQUIRE(done.failure.text == "");
  }
  bool may_read(access_control& by, const std::string& secret,
                const std::string& key) {
    auto who = by.rights_of(secret, now);
    return who && (*who)->allows(resource::key, key, access::read);
  }
};

model::acl_policy policy(const std::string& rules) {
  model::acl_policy made;
  made.id = "10000000-0000-4000-8000-000000000001";
  made.name = "p";
  made.rules = rules;
  return made;
}

TEST_CASE_FIXTURE(access_fixture, "rights follow the state at once") {
  auto by = make(false);
  run({model::acl_begin{"root", "10000000-0000-4000-8000-000000000002", 1}});
  CHECK(may_read(by, "root", "a"));
  CHECK_FALSE(may_read(by, "", "a"));
  CHECK(by.rights_of("nobody", now).failure().text == "ACL not found");
  auto before = by.version(now);
  run({model::acl_policy_put{policy(R"(key "a" { policy = "read" })"), false}});
  model::acl_token_put everybody;
  everybody.how = model::acl_token_put::kind::update;
  everybody.token.accessor = model::anonymous_token_id;
  everybody.policies = {{"", "p"}};
  run({everybody});
  CHECK(by.version(now) > before);
  CHECK(may_read(by, "", "a"));
  CHECK_FALSE(may_read(by, "", "b"));
}

TEST_CASE_FIXTURE(
    access_fixture,
    "a token is resolved again only when it, its role or its policy changes") {
  auto by = make(false);
  run({model::acl_policy_put{policy(R"(key "a" { policy = "read" })"), false}});
  const model::acl_role role{.id = policy("").id, .name = "r"};
  run({model::acl_role_put{role, {{"", "p"}}, false}});
  auto create = [&](const std::string& digit) {
    model::acl_token_put put;
    put.token.accessor = "20000000-0000-4000-8000-00000000000" + digit;
    put.token.secret = "30000000-0000-4000-8000-00000000000" + digit;
    put.roles = {{"", "r"}};
    run({put});
    return put.token;
  };
  auto first = create("1");
  auto resolved = *by.rights_of(first.secret, now);
  auto second = create("2");
  CHECK(*by.rights_of(first.secret, now) == resolved);
  auto other = *by.rights_of(second.secret, now);
  CHECK(other->id() == resolved->id());
  CHECK(other->accessor() == second.accessor);
  run({model::acl_remove{.id = second.accessor}});
  CHECK_FALSE(by.rights_of(second.secret, now));
  CHECK(*by.rights_of(first.secret, now) == resolved);

  auto backup = now;
  run({model::acl_policy_put{policy(R"(key "b" { policy = "read" })"), true}});
  CHECK_FALSE(may_read(by, first.secret, "a"));
  CHECK(may_read(by, first.secret, "b"));
  // A restore brings other rules with the same index.
  now = backup;
  run({model::acl_policy_put{policy(R"(key "c" { policy = "read" })"), true}});
  now.restored = ++now.applied;
  CHECK(may_read(by, first.secret, "c"));
  run({model::acl_role_put{role, {}, true}});
  CHECK_FALSE(may_read(by, first.secret, "c"));
}

TEST_CASE_FIXTURE(access_fixture,
                  "only an edit of its permissions gives a token an index") {
  auto by = make(false);
  run({model::acl_policy_put{policy(""), false}});
  const model::acl_role role{.id = policy("").id, .name = "r"};
  run({model::acl_role_put{role, {{"", "p"}}, false}});
  model::acl_token_put put;
  put.token.accessor = "20000000-0000-4000-8000-000000000001";
  put.token.secret = "30000000-0000-4000-8000-000000000001";
  put.roles = {{"", "r"}};
  auto expect = [&](model::acl_change change, bool is_edit) {
    const auto before = now.acl;
    run(std::move(change));
    CHECK(storage::has_edited_permissions(before, now.acl) == is_edit);
    CHECK(by.edit_index(put.token.secret, now) == (is_edit ? now.applied : 0));
  };
  expect({put}, false);
  expect({model::acl_policy_put{policy(R"(acl = "read")"), true}}, true);
  expect({model::acl_remove{model::acl_remove::kind::policy, role.id}}, true);
  expect({model::acl_role_put{role, {}, true}}, true);
  expect({model::acl_remove{model::acl_remove::kind::role, role.id}}, true);
  put.how = model::acl_token_put::kind::update;
  put.roles.clear();
  expect({put}, true);
  expect({model::acl_remove{.id = put.token.accessor}}, false);
}

TEST_CASE_FIXTURE(access_fixture, "a token that is copied needs no question, "
                                  "any other does") {
  access_rules rules;
  rules.allows_by_default = false;
  rules.asks_others = true;
  rules.has_copy = [&](const std::string& secret) {
    return now.acl.token_of_secret(secret) != nullptr;
  };
  access_control by(rules, own, &time);
  CHECK(by.must_ask("root"));
  by.learn("root", fail(errc::denied, "ACL not found"));
  CHECK(by.told_rules("root").failure().text == "ACL not found");
  run({model::acl_begin{"root", "10000000-0000-4000-8000-000000000002", 1}});
  CHECK_FALSE(by.must_ask("root"));
  CHECK(may_read(by, "root", "a"));
  CHECK(by.must_ask("t"));
  by.learn("t", std::string(R"(key "a" { policy = "read" })"));
  CHECK(may_read(by, "t", "a"));
  CHECK(*by.told_rules("t") == R"(key "a" { policy = "read" })");
}

TEST_CASE_FIXTURE(access_fixture, "what others said of a token counts for a "
                                  "while, and longer when nobody answers") {
  auto by = make(true);
  CHECK(by.must_ask("t"));
  CHECK_FALSE(may_read(by, "t", "a"));
  by.learn("t", std::string(R"(key "a" { policy = "read" })"));
  CHECK_FALSE(by.must_ask("t"));
  CHECK(may_read(by, "t", "a"));
  while (time.step(time.now() + by.rules().ttl))
    ;
  CHECK(by.must_ask("t"));
  by.learn("t", fail(errc::unavailable, "nobody is there"));
  CHECK(may_read(by, "t", "a"));
  CHECK(by.must_ask("t"));
  by.learn("t", fail(errc::denied, "ACL not found"));
  CHECK(by.rights_of("t", now).failure().text == "ACL not found");
  by.learn("other", fail(errc::unavailable, "nobody is there"));
  CHECK_FALSE(may_read(by, "other", "a"));
}

TEST_CASE_FIXTURE(access_fixture, "the agent's own token works without any "
                                  "server, and for the agent alone") {
  auto by = make(true);
  CHECK_FALSE(by.must_ask("master"));
  auto who = by.rights_here("master", now);
  REQUIRE(who);
  CHECK((*who)->allows(resource::agent, "n1", access::write));
  auto next = *own->now();
  next.agent_master = "changed";
  own->set(next);
  CHECK(by.must_ask("master"));
}

TEST_CASE("an agent's services and checks are their owners'") {
  model::local_state local("n1");
  model::service_definition web;
  web.service.name = web.service.id = "web";
  model::check_definition check;
  check.id = check.name = "c";
  check.ttl = std::chrono::seconds(10);
  web.checks = {check};
  REQUIRE(local.add_service(web, false, false));
  auto fault = [&](const char* rules, const http::agent::request& asked) {
    model::authorizer who(*model::parse_acl_rules(rules), false);
    auto ok = may_command(who, asked, "n1", &local);
    return ok ? "" : ok.failure().text;
  };
  namespace agent = http::agent;
  auto* owner = R"(service "web" { policy = "write" })";
  std::string lacks = "Permission denied: token lacks permission ";
  CHECK(fault(owner, agent::deregister_service{"web"}) == "");
  CHECK(fault("", agent::deregister_service{"web"}) ==
        lacks + "'service:write' on the service with this ID");
  CHECK(fault("", agent::update_check{"c", "passing", ""}) ==
        lacks + "'service:write' on the service of this check");
  CHECK(fault(owner, agent::update_check{"c", "passing", ""}) == "");
  CHECK(fault("", agent::deregister_check{"x"}) ==
        unknown_local_id("check", "x").text);
  CHECK(fault("", agent::deregister_service{"x"}) ==
        unknown_local_id("service", "x").text);
  CHECK(fault("", agent::self{}) == lacks + "'agent:read' on this agent");
  CHECK(fault(R"(agent "n1" { policy = "read" })", agent::self{}) == "");
  CHECK(fault(R"(agent "n1" { policy = "read" })", agent::reload{}) ==
        lacks + "'agent:write' on \"n1\"");
  CHECK(fault("", agent::status{}) == "");
  CHECK(fault("", agent::profile{}) == lacks + "'operator:read'");
  CHECK(fault("operator = \"read\"", agent::profile{}) == "");
  agent::told index{nullptr, agent::told::to::operators};
  CHECK(fault(R"(agent "n1" { policy = "read" })", index) ==
        lacks + "'operator:read'");
  CHECK(fault("operator = \"read\"", index) == "");
}

TEST_CASE_FIXTURE(access_fixture, "a cached token ends when it expires, also "
                                  "while no server responds") {
  auto by = make(true);
  auto lifetime = by.rules().ttl / 3;
  by.learn("t", std::string(R"(key "a" { policy = "read" })"), "", lifetime);
  CHECK(may_read(by, "t", "a"));
  CHECK(by.lifetime_of("t") == lifetime);
  while (time.step(time.now() + lifetime))
    ;
  by.learn("t", fail(errc::unavailable, "no server responds"));
  CHECK(by.rights_of("t", now).failure().text == "ACL not found");
  CHECK(by.told_rules("t").failure().text == "ACL not found");
}

TEST_CASE_FIXTURE(access_fixture, "unknown tokens do not evict valid ones from "
                                  "the cache") {
  auto by = make(true);
  std::string long_secret(1000, 's');
  by.learn(long_secret, std::string(R"(key "a" { policy = "read" })"));
  for (std::size_t i = 0; i < 2 * known_tokens_max; ++i)
    by.learn(std::to_string(i), token_not_found());
  CHECK(may_read(by, long_secret, "a"));
  CHECK_FALSE(may_read(by, long_secret + "s", "a"));
}

TEST_CASE_FIXTURE(access_fixture,
                  "new tokens do not evict one that is in use") {
  auto by = make(true);
  by.learn("used", std::string(R"(key "a" { policy = "read" })"));
  for (std::size_t i = 0; i < 2 * known_tokens_max; ++i) {
    by.learn(std::to_string(i), std::string());
    REQUIRE(may_read(by, "used", "a"));
  }
  CHECK(by.must_ask("0"));
  auto version = by.version(now);
  by.learn("invented", token_not_found());
  CHECK(by.version(now) == version);
}

} // namespace access_test
} // namespace praetor::actors
