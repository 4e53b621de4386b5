#include "actors/serving/views/other_tokens.hpp"

#include "actors/serving/views/record_reads.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "actors/serving/views/view_stamp.hpp"
#include "tests/unit/actors/portal_world.hpp"

namespace praetor::actors::view_publisher_test {

using namespace view_protocol;

std::string uuid_of(char digit) {
  return std::string("11111111-2222-4333-8444-55555555555") + digit;
}

/// Tokens '1' and '2' may read all keys, and '3' may not read one of them.
struct acl_server : rpc_server_fixture {
  access_control access{
      {}, std::make_shared<token_store>(own_tokens()), &world.time};

  acl_server() {
    serving.access = &access;
    readers.use_records(
        std::make_shared<record_reader>(world.time, record_bytes_limit(0)));
    change(
        {model::acl_policy_put{{.id = uuid_of('f'),
                                .name = "hiding",
                                .rules = R"(key "k" { policy = "deny" })"}}});
    change({model::acl_token_put{{uuid_of('a'), uuid_of('1')}}});
    change({model::acl_token_put{{uuid_of('b'), uuid_of('2')}}});
    change({model::acl_token_put{.token = {uuid_of('c'), uuid_of('3')},
                                 .policies = {{.name = "hiding"}}}});
    raft.set_key("k", "1");
  }
  void change(const model::acl_change& command) {
    REQUIRE(raft.put(command).failure.text == "");
  }
  remote_request request_for(char token) {
    return {1,
            "web1",
            "GET",
            "/v1/kv/?recurse&index=" + std::to_string(raft.state().applied),
            {{"X-Consul-Token", uuid_of(token)},
             {version_header, "0"},
             {records_header, "0/0"},
             {stamp_header, view_stamp(serving, uuid_of(token))}}};
  }
  tests::reply_ptr<remote_reply> subscribe(std::string_view other_tokens) {
    auto merged = request_for('1');
    for (const char token : other_tokens)
      add_other_token(merged, request_for(token));
    return world.ask<remote_reply>(there, at::call::value, merged);
  }
};

remote_reply reply_to(const tests::reply_ptr<remote_reply>& call) {
  return call->value.value_or(remote_reply());
}

TEST_CASE_FIXTURE(acl_server, "one patch reports on each token") {
  auto call = subscribe("2");
  REQUIRE(call->pending());
  raft.set_key("k", "2");
  CHECK(reply_to(call).content_type == patch_type);
  const auto reports = token_reports_in(reply_to(call));
  REQUIRE(reports.size() == 1);
  CHECK(reports[0].stamp == view_stamp(serving, uuid_of('2')));
}

TEST_CASE_FIXTURE(acl_server, "a current stamp is not enough to share") {
  std::string other = "2";
  SUBCASE("with another scope") {
    other = "3";
  }
  SUBCASE("with an unknown token") {
    other = "4";
  }
  SUBCASE("with an expired token") {
    other = "4";
    change({model::acl_token_put{.token = {uuid_of('d'), uuid_of('4')},
                                 .ttl = std::chrono::hours(1),
                                 .now = 1}});
  }
  CHECK(reply_to(subscribe(other)).status == reset_status);
}

TEST_CASE_FIXTURE(acl_server, "a subscription has a limited number of tokens") {
  CHECK(reply_to(subscribe(std::string(other_tokens_max + 1, '2'))).status ==
        400);
  CHECK(subscribe(std::string(other_tokens_max, '2'))->pending());
}

TEST_CASE_FIXTURE(acl_server, "the deletion of any token ends a subscription") {
  const auto stamp = view_stamp(serving, uuid_of('2'));
  auto call = subscribe("2");
  world.pass(stamp_check_interval);
  REQUIRE(call->pending());
  change({model::acl_remove{.id = uuid_of('b')}});
  SUBCASE("at the next check") {
    world.pass(stamp_check_interval);
  }
  SUBCASE("in place of the next patch") {
    raft.set_key("k", "2");
  }
  CHECK(reply_to(call).status == reset_status);
  const auto reports = token_reports_in(reply_to(call));
  REQUIRE(reports.size() == 1);
  CHECK(reports[0].stamp != stamp);
}

} // namespace praetor::actors::view_publisher_test
