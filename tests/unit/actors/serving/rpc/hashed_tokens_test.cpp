#include "actors/transport/envelope_codec.hpp"
#include "tests/unit/actors/portal_world.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::hashed_tokens_test {

using namespace std::chrono_literals;

const std::string all_nodes = R"(node_prefix "" { policy = "read" } )";
const std::string all_services = R"(service_prefix "" { policy = "read" } )";
const std::string only_web = R"(service "web" { policy = "read" } )";
const std::string only_db = R"(service "db" { policy = "read" } )";
const std::string one_key = R"(key "a" { policy = "read" } )";
constexpr const char* web = "/v1/health/service/web?stale";

struct acl_server : rpc_server_fixture {
  access_control access{{.allows_by_default = false},
                        std::make_shared<token_store>(own_tokens()),
                        &world.time};
  int records = 0;
  modify_index min_index = 0;
  bool knows_topic = true;

  acl_server() {
    serving.access = &access;
    raft.set_key("a", "1");
    raft.readers->raft.set_caught_up();
  }
  std::string new_id() {
    return "11111111-2222-4333-8444-55555555" +
           std::to_string(1000 + ++records);
  }
  std::string token_with(const std::string& rules) {
    model::acl_policy policy;
    policy.id = policy.name = new_id();
    policy.rules = rules;
    REQUIRE(
        raft.put(model::acl_change{model::acl_policy_put{policy}}).accepted);
    model::acl_token_put put{{new_id(), new_id()}};
    put.policies = {{policy.id, ""}};
    REQUIRE(raft.put(model::acl_change{put}).accepted);
    return put.token.secret;
  }
  remote_reply read(const std::string& secret, const std::string& witness,
                    const std::string& target = web,
                    const std::string& method = "GET") {
    const auto topic =
        knows_topic ? notices::token_topic(secret) : notices::topic::none;
    const auto& node = *serving.node_context;
    remote_request request{.method = method, .target = target};
    seal(request, {.min_index = min_index,
                   .wants_grant = true,
                   .server = tag_of_server(node.node_name, node.datacenter),
                   .hashed = std::make_shared<const hashed_token>(
                       hashed_token{"id",
                                    notices::token_digest("id", secret),
                                    static_cast<std::uint32_t>(topic),
                                    {"unknown", witness}})});
    auto reply =
        world.ask<remote_reply>(there, at::call::value, request)->value.value();
    unseal(reply);
    return reply;
  }
  bool is_refused(const remote_reply& reply) const {
    return reply.status == hashed_token::refused_status && !reply.facts.grant;
  }
};

TEST_CASE_FIXTURE(acl_server, "a hashed token is read with its own grant") {
  const auto app = token_with(all_nodes + only_web);
  auto witness = token_with(all_nodes + all_services);
  SUBCASE("the witness reads the whole catalog") {}
  SUBCASE("it has the same rules for this service") {
    witness = token_with(all_nodes + only_web + only_db);
  }
  const auto reply = read(app, witness);
  CHECK(reply.status == 200);
  CHECK(reply.facts.grant.value().rights ==
        access.grant_of(app, raft.state()).value().rights);
  CHECK(reply.facts.grant->rights !=
        access.grant_of(witness, raft.state()).value().rights);
  CHECK(notices::topic{reply.facts.token_topic.value()} ==
        notices::token_topic(app));
  for (const auto& header : reply.headers)
    CHECK(header.value.find(app) == std::string::npos);
}

TEST_CASE_FIXTURE(acl_server, "a hash gives nothing that its witness lacks") {
  const auto app = token_with(all_nodes + all_services + one_key);
  for (const auto& rules : {all_nodes, all_services, all_nodes + only_web})
    CHECK(is_refused(read(app, token_with(rules))));
  knows_topic = false;
  CHECK(is_refused(read(app, app))); // and not reported as deleted
  knows_topic = true;
  const auto* const key = "/v1/kv/a?stale&raw";
  CHECK(is_refused(read(app, token_with(all_nodes + all_services), key)));
  CHECK(read(app, token_with(one_key), key).body == "1");
  CHECK(is_refused(read(app, token_with(one_key), "/v1/kv/?stale&recurse")));
}

TEST_CASE_FIXTURE(acl_server, "a hash serves only reads that end at once") {
  const auto app = token_with(R"(key_prefix "" { policy = "write" } )" +
                              all_nodes + all_services);
  raft.commands.clear();
  for (const auto* target :
       {"/v1/acl/token/self", "/v1/kv/a?index=99", "/v1/kv/a?dc=dc2",
        "/v1/health/service/web?peer=a", "/v1/query/a/execute", "%"})
    CHECK(is_refused(read(app, app, target)));
  for (const auto* method : {"PUT", "DELETE"})
    CHECK(is_refused(read(app, app, "/v1/kv/a", method)));
  CHECK(raft.commands.empty());
}

TEST_CASE_FIXTURE(acl_server, "only a current server reports a deletion") {
  const auto witness = token_with(all_nodes + all_services);
  const auto app = token_with(all_nodes);
  CHECK(read(app, witness).status == 200);
  const auto accessor = access.accessor_of(app, raft.state());
  REQUIRE(raft.put(model::acl_change{model::acl_remove{
                       model::acl_remove::kind::token, accessor}})
              .accepted);
  CHECK(read(app, witness).facts.grant.value().rights == token_grant::revoked);
  min_index = raft.state().applied + 1;
  CHECK(read(app, witness).status == 503);
}

TEST_CASE_FIXTURE(acl_server, "a secondary reports no token as deleted") {
  access_control secondary{{.asks_others = true},
                           std::make_shared<token_store>(own_tokens()),
                           &world.time};
  serving.access = &secondary;
  CHECK(is_refused(read(new_id(), "")));
}

} // namespace praetor::actors::hashed_tokens_test
