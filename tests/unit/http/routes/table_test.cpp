#include "http/routes/table.hpp"

#include "tests/unit/http/routing.hpp"

namespace praetor::http::route_table_test {
namespace {

TEST_CASE("the longest matching pattern selects the row") {
  for (const auto* row : all_routes()) {
    const std::string path(row->pattern);
    CAPTURE(path);
    CHECK(find_route(path).row == row);
    CHECK_FALSE(find_route(path).lacks_slash);
    // These sort before and after all longer patterns.
    for (const auto* name : {"!", "~/a/b"})
      CHECK((find_route(path + name).row == row) == path.ends_with('/'));
  }
  for (const auto* path : {"", "*", "/", "/v1/kv", "/v1/txn/", "~"})
    CHECK(find_route(path).policy == &unrouted_policy);
  CHECK(find_route("/v1/kv").lacks_slash);
  CHECK(find_route("/v1/agent/service/deregister").lacks_slash);
  CHECK_FALSE(find_route("/v1/k").lacks_slash);
}

TEST_CASE("an operation below a name can have its own policy") {
  CHECK(find_route("/v1/query/a/execute").policy->cache == cache_rule::polled);
  CHECK(find_route("/v1/query/a/explain").policy->cache == cache_rule::none);
}

TEST_CASE("only reads and renewals may be repeated") {
  auto is_repeatable = [](const char* verb, const char* target) {
    return tests::make_request(verb, target).policy().is_repeatable(verb);
  };
  CHECK(is_repeatable("GET", "/v1/kv/a"));
  CHECK(is_repeatable("POST", "/v1/discovery-chain/a"));
  CHECK(is_repeatable("PUT", "/v1/session/renew/a"));
  CHECK(is_repeatable("PUT", "http://host/v1/session/%72enew/a"));
  CHECK_FALSE(is_repeatable("PUT", "/v1/kv/a"));
  CHECK_FALSE(is_repeatable("PUT", "/v1/unknown"));
}

TEST_CASE("a route documents ?peer exactly if its policy accepts it") {
  for (const auto* row : all_routes()) {
    CAPTURE(row->pattern);
    CHECK(has_token(row->operations[0].parameters, "peer") ==
          row->policy.has(trait::peer));
  }
}

TEST_CASE("the router says where a request runs") {
  const tests::site at;
  auto node_of = [&](const char* verb, const char* target) {
    return at.ask(verb, target).placement.node;
  };
  CHECK(node_of("PUT", "/v1/agent/leave") == runs_on::local_agent);
  CHECK(node_of("GET", "/v1/operator/keyring") == runs_on::any_agent);
  CHECK(node_of("PUT", "/v1/event/fire/a") == runs_on::gossip_member);
  CHECK(node_of("GET", "/v1/operator/servers") == runs_on::server);
  CHECK(node_of("GET", "/v1/operator/servers?local-only=true") ==
        runs_on::addressed_server);
  CHECK(node_of("GET", "/v1/peerings") == runs_on::leader);
  CHECK(node_of("GET", "/v1/peerings?stale") == runs_on::server);
  CHECK(at.ask("GET", "/v1/kv/a").placement.consults_leader);
  CHECK_FALSE(at.ask("GET", "/v1/kv/a?stale").placement.consults_leader);
  snapshot_action later_step;
  later_step.step.id = "transfer";
  CHECK(placement_of(later_step).node == runs_on::transfer_owner);
}

} // namespace
} // namespace praetor::http::route_table_test
