#include "actors/leader/acl_copier.hpp"

#include "tests/unit/actors/portal_world.hpp"

namespace praetor::actors {
namespace acl_copier_test {

using namespace std::chrono_literals;

const std::string root_secret = "the first secret"; // no UUID, as allowed

std::string id_of(int number) {
  return "10000000-0000-4000-8000-00000000000" + std::to_string(number);
}

/// The primary datacenter, and the leader of another one that copies it.
struct copier_fixture : rpc_server_fixture {
  tests::fake_raft copy{world};
  std::shared_ptr<token_store> tokens =
      std::make_shared<token_store>(own_tokens{"", "", "", root_secret});
  access_control access{[] {
                          access_rules rules;
                          rules.datacenter = "dc1";
                          rules.allows_by_default = false;
                          return rules;
                        }(),
                        tokens, &world.time};
  response_cache guarded{raft.readers, &access};
  bool is_reached = true;
  int questions = 0; // about tokens
  acl_copier_actor copier;

  copier_fixture() {
    auto node = std::make_shared<http::node_context>(*serving.node_context);
    node->acl = true;
    serving.node_context = std::move(node);
    serving.access = &access;
    serving.readers = &guarded;
    change(model::acl_begin{root_secret, id_of(0), 1'000'000'000});
    auto parts = std::make_shared<acl_copier_parts>();
    parts->node = "s";
    parts->primary = "dc1";
    parts->datacenter = "dc2";
    parts->cluster = copy.gate();
    parts->datacenters =
        world.stand_in<datacenters_actor>([this](caf::event_based_actor* self) {
          return caf::message_handler{
              [this, self](at::call, const std::string& datacenter,
                           const remote_request& asked) {
                CHECK(datacenter == "dc1");
                questions += asked.target.starts_with("/v1/acl/token");
                auto promise = self->make_response_promise<remote_reply>();
                if (!is_reached) {
                  remote_reply lost;
                  lost.failure = fail(errc::unavailable, "nobody is there");
                  promise.deliver(lost);
                  return promise;
                }
                self->request(there, caf::infinite, at::call::value, asked)
                    .then([promise](const remote_reply& given) mutable {
                      promise.deliver(given);
                    });
                return promise;
              }};
        });
    parts->readers = copy.readers;
    parts->tokens = tokens;
    parts->time = &world.time;
    parts->wall = [] { return wall_ns{7'000'000'000}; };
    copier = world.spawn(acl_copier, std::move(parts));
  }
  ~copier_fixture() { world.kill(copier); }

  template <class Change>
  void change(Change what) {
    auto done = raft.put(model::acl_change{std::move(what)});
    REQUIRE(done.failure.text == "");
  }
  void put_policy(int number, const std::string& rules, bool exists = false) {
    model::acl_policy policy;
    policy.id = id_of(number);
    policy.name = "p" + std::to_string(number);
    policy.rules = rules;
    change(model::acl_policy_put{policy, exists});
  }
  void put_token(int number, bool local = false) {
    model::acl_token_put put;
    put.token.accessor = id_of(number);
    put.token.secret = "2" + id_of(number).substr(1);
    put.token.local = local;
    put.policies = {{id_of(1), ""}};
    put.now = 5'000'000'000;
    change(put);
  }
  // As the old interface does.
  void put_legacy(int number, const std::string& type,
                  const std::string& rules) {
    model::acl_token_put put;
    put.how = model::acl_token_put::kind::legacy;
    put.token.accessor = id_of(number);
    put.token.secret = "secret " + std::to_string(number);
    put.token.type = type;
    put.token.rules = rules;
    change(put);
  }
  void follow() {
    world.tell(copier, at::lead::value, true);
    world.pass(10s);
  }
  const storage::acl_table& here() { return copy.state().acl; }
  http::acl_replication report() {
    auto reply =
        world.ask<http::acl_replication>(copier, at::report::value, true);
    REQUIRE(reply->value);
    return *reply->value;
  }
};

TEST_CASE_FIXTURE(copier_fixture, "the leader copies policies, roles and "
                                  "tokens, but none that are local") {
  put_policy(1, R"(key "a" { policy = "read" })");
  model::acl_role role;
  role.id = id_of(2);
  role.name = "r";
  change(model::acl_role_put{role, {{id_of(1), ""}}, false});
  put_token(3);
  put_token(4, true);
  model::acl_token_put everybody;
  everybody.how = model::acl_token_put::kind::update;
  everybody.token.accessor = model::anonymous_token_id;
  everybody.policies = {{id_of(1), ""}};
  change(everybody);
  world.pass(10s);
  CHECK(copy.commands.empty()); // it does not lead
  CHECK_FALSE(report().running);
  follow();
  auto& there = raft.state().acl;
  REQUIRE(here().policy(id_of(1)));
  CHECK(here().policy(id_of(1))->hash == there.policy(id_of(1))->hash);
  REQUIRE(here().role(id_of(2)));
  CHECK(here().role(id_of(2))->hash == there.role(id_of(2))->hash);
  for (auto& id :
       {id_of(0), id_of(3), std::string(model::anonymous_token_id)}) {
    CAPTURE(id);
    auto wanted = there.token(id);
    auto found = here().token(id);
    REQUIRE(found);
    CHECK(found->secret == wanted->secret);
    CHECK(found->hash == wanted->hash);
    CHECK(found->made == wanted->made);
  }
  CHECK_FALSE(here().token(id_of(4)));
  auto told = report();
  CHECK(told.running);
  CHECK(told.source == "dc1");
  CHECK(told.tokens == there.indexes().tokens);
  CHECK(told.last_success == 7'000'000'000);
  CHECK(told.last_error == 0);
}

TEST_CASE_FIXTURE(copier_fixture, "tokens of the old interface keep their "
                                  "type, and get no rights but their own") {
  put_legacy(3, "client", R"(key "a" { policy = "read" })");
  put_legacy(4, "client", "");
  put_legacy(5, "management", "");
  follow();
  for (int number : {0, 3, 4, 5}) {
    CAPTURE(number);
    auto wanted = raft.state().acl.token(id_of(number));
    auto found = here().token(id_of(number));
    REQUIRE(found);
    CHECK(found->type == wanted->type);
    CHECK(found->rules == wanted->rules);
    CHECK(found->grants == wanted->grants);
    CHECK(found->hash == wanted->hash);
  }
  for (auto& one : copy.commands) {
    if (std::holds_alternative<model::login_home_set>(one))
      continue;
    auto* change = std::get_if<model::acl_change>(&one);
    REQUIRE(change);
    if (auto* first = std::get_if<model::acl_begin>(&change->what))
      CHECK(first->master_secret == "");
  }
  auto count = copy.commands.size();
  put_policy(1, "");
  world.pass(10s);
  put_token(6);
  world.pass(10s);
  CHECK(copy.commands.size() == count + 2); // the others are equal
}

TEST_CASE_FIXTURE(copier_fixture, "local tokens of the secondary datacenter "
                                  "stay") {
  model::acl_token_put own;
  own.token.accessor = id_of(7);
  own.token.secret = "2" + id_of(7).substr(1);
  own.token.local = true;
  copy.put(model::acl_change{own});
  put_policy(1, "");
  put_token(3);
  follow();
  CHECK(here().token(id_of(3)));
  CHECK(here().token(id_of(7)));
}

TEST_CASE_FIXTURE(copier_fixture, "a token that may not read secrets ends the "
                                  "round at the first one") {
  put_policy(1, R"(acl = "read")");
  for (int number : {3, 4, 5})
    put_token(number);
  tokens->set({"", "", "", "2" + id_of(3).substr(1)});
  follow();
  CHECK(here().policy(id_of(1)));
  CHECK(report().last_error == 7'000'000'000);
  CHECK_FALSE(here().token(id_of(3)));
  auto before = questions;
  world.pass(acl_copy_retry);
  CHECK(questions == before + 2); // the list and one token
}

TEST_CASE_FIXTURE(copier_fixture, "changes follow, and nothing is proposed "
                                  "without one") {
  put_policy(1, R"(key "a" { policy = "read" })");
  put_token(3);
  follow();
  auto count = copy.commands.size();
  world.pass(1h);
  CHECK(copy.commands.size() == count);
  put_policy(1, R"(key "b" { policy = "read" })", true);
  change(model::acl_remove{model::acl_remove::kind::token, id_of(3), {}, 0});
  world.pass(10s);
  CHECK(here().policy(id_of(1))->rules == R"(key "b" { policy = "read" })");
  CHECK_FALSE(here().token(id_of(3)));
  world.tell(copier, at::lead::value, false);
  put_policy(1, "", true);
  world.pass(10s);
  CHECK(here().policy(id_of(1))->rules != "");
}

TEST_CASE_FIXTURE(copier_fixture, "a primary that is away is asked again, and "
                                  "what was copied stays") {
  is_reached = false;
  put_policy(1, "");
  follow();
  CHECK(report().last_error == 7'000'000'000);
  is_reached = true;
  world.pass(10s);
  CHECK(here().policy(id_of(1)));
  is_reached = false;
  world.pass(1h);
  CHECK(here().policy(id_of(1)));
}

TEST_CASE_FIXTURE(copier_fixture, "a new replication token is used at once") {
  auto is_failing = [&] {
    return std::ranges::any_of(copy.readers->jobs.records(), [](auto& job) {
      return job.failing_since.has_value();
    });
  };
  follow();
  tokens->set({"", "", "", "unknown"});
  world.pass(acl_copy_pause);
  CHECK(is_failing());
  tokens->set({"", "", "", root_secret});
  world.pass(acl_copy_pause);
  CHECK_FALSE(is_failing());
}

} // namespace acl_copier_test
} // namespace praetor::actors
