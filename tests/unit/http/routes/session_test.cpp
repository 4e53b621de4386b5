#include "protocol/model/command.hpp"
#include "tests/unit/http/routing.hpp"

namespace session_test {

using namespace praetor;
using namespace praetor::http;
using namespace praetor::http::tests;
using model::query_kind;
using std::chrono::seconds;

constexpr const char* create_path = "/v1/session/create";

model::session created(const site& at, const std::string& body) {
  auto made = at.wanted<write_action>("PUT", create_path, body);
  REQUIRE(std::holds_alternative<model::session_create>(made.command));
  return std::get<model::session_create>(made.command).session;
}

std::string refused(const std::string& body, const std::string& query = "") {
  return site().reply("PUT", create_path + query, body);
}

TEST_CASE("a session gets its id here and is answered with it") {
  site at;
  auto made = at.wanted<write_action>("PUT", "/v1/session/create?pretty", "");
  CHECK(made.response.reply == write_reply::session);
  CHECK(made.response.session_id == at.node.make_id());
  CHECK(made.response.pretty);
  auto session = created(at, R"({"ID":"mine"})");
  CHECK(session.id == at.node.make_id());
}

TEST_CASE("a session without wishes is of our node and dies with it") {
  auto session = created(site(), "");
  CHECK(session.node == "n1");
  CHECK(session.lock_delay == seconds(15));
  CHECK(session.behavior == model::session_behavior::release);
  CHECK(session.ttl.empty());
  CHECK(session.node_checks == std::vector<std::string>{"serfHealth"});
}

TEST_CASE("a session is made as wished") {
  auto session =
      created(site(), R"({"Node":"x","Name":"n","TTL":"30s","Behavior":"delete",
                  "LockDelay":"20s","NodeChecks":["c"]})");
  CHECK(session.node == "x");
  CHECK(session.name == "n");
  CHECK(session.ttl == "30s");
  CHECK(session.behavior == model::session_behavior::remove);
  CHECK(session.lock_delay == seconds(20));
  CHECK(session.node_checks == std::vector<std::string>{"c"});
}

TEST_CASE("a session may ask for an exact end") {
  site at;
  auto ttl_of = [&](const char* body) {
    auto made = at.wanted<write_action>("PUT", create_path, body);
    return std::get<model::session_create>(made.command).ttl;
  };
  CHECK(ttl_of(R"({"TTL":"30s","ExactTTL":true})") == seconds(30));
  CHECK(ttl_of(R"({"TTL":"30s","ExactTTL":false})") == seconds(0));
  CHECK(ttl_of(R"({"TTL":"30s"})") == seconds(0));
  for (auto* body : {R"({"ExactTTL":true})", R"({"TTL":"0s","ExactTTL":true})"})
    CHECK(refused(body) == "400 ExactTTL requires a TTL");
}

TEST_CASE("checks of the old kind are kept") {
  auto session = created(site(), R"({"Checks":["a"]})");
  CHECK(session.hidden_checks == std::vector<std::string>{"a"});
}

TEST_CASE("checks of the old kind that change nothing are forgotten") {
  for (auto* body : {R"({"Checks":["serfHealth"]})", R"({"Checks":[]})",
                     R"({"Checks":["a"],"NodeChecks":[]})"})
    CHECK(created(site(), body).hidden_checks.empty());
}

TEST_CASE("a session of a node without a name is refused") {
  CHECK(refused(R"({"Node":""})") == "500 Must provide Node");
  CHECK(created(site(), R"({"Node":null})").node == "n1");
}

TEST_CASE("a lock delay is kept as it is given, as Consul keeps it") {
  CHECK(created(site(), R"({"LockDelay":"60s"})").lock_delay == seconds(60));
  CHECK(created(site(), R"({"LockDelay":"61s"})").lock_delay == seconds(61));
  CHECK(created(site(), R"({"LockDelay":70})").lock_delay == seconds(70));
}

TEST_CASE("a time to live is between the node's least and a day") {
  for (auto* ttl : {"10s", "86400s", "24h", "0s", "-0s", ""})
    CHECK(created(site(), R"({"TTL":")" + std::string(ttl) + "\"}").ttl == ttl);
  auto outside = [](const char* ttl) {
    return refused(R"({"TTL":")" + std::string(ttl) + "\"}");
  };
  CHECK(outside("9999ms") == "500 Invalid Session TTL '9999000000', must be "
                             "between [10s=24h0m0s]");
  CHECK(outside("86401s") == "500 Invalid Session TTL '86401000000000', must "
                             "be between [10s=24h0m0s]");
  CHECK(outside("-5s") == "500 Invalid Session TTL '-5000000000', must be "
                          "between [10s=24h0m0s]");
  CHECK(outside("x").starts_with("500 Session TTL 'x' invalid: "));
  site quick;
  quick.node.session_ttl_min = seconds(1);
  CHECK(created(quick, R"({"TTL":"1s"})").ttl == "1s");
}

TEST_CASE("an unknown behaviour is told before a bad time to live") {
  CHECK(refused(R"({"Behavior":"Release"})") ==
        "500 Invalid Behavior setting 'Release'");
  CHECK(refused(R"({"Behavior":"x","TTL":"y"})") ==
        "500 Invalid Behavior setting 'x'");
  CHECK(refused(R"({"Behavior":"release"})") == "an action");
}

TEST_CASE("a session's faults are told in order") {
  CHECK(refused("{", "?ns=a&dc=dc9").starts_with("400 Bad request"));
  CHECK(refused("{", "?dc=dc9") == "400 Request decode failed: unexpected EOF");
  CHECK(refused(R"({"Behavior":"x"})", "?dc=dc9") ==
        "500 No path to datacenter");
  // A session is not read, so how to read is not looked at.
  CHECK(refused("{}", "?index=x&stale&consistent") == "an action");
}

TEST_CASE("a session is destroyed by its id") {
  site at;
  auto made = at.wanted<write_action>(
      "PUT", "/v1/session/destroy/" + std::string(no_session) + "?index=x");
  CHECK(made.response.reply == write_reply::boolean);
  REQUIRE(std::holds_alternative<model::session_destroy>(made.command));
  CHECK(std::get<model::session_destroy>(made.command).id == no_session);
}

TEST_CASE("a session is renewed by its id, which asks the agent") {
  site at;
  auto path = "/v1/session/renew/" + std::string(no_session);
  CHECK(at.agent<agent::renew_session>("PUT", path).id == no_session);
  CHECK(at.wanted<agent_action>("PUT", path + "?pretty").pretty);
  CHECK(at.reply("PUT", path + "?index=x") == "400 Invalid index");
}

TEST_CASE("a session ID that is not a UUID is merely unknown") {
  site at;
  CHECK(at.reply("PUT", "/v1/session/destroy/x") == "200 true");
  CHECK(at.wanted<agent_action>("PUT", "/v1/session/renew/x?pretty").pretty);
  CHECK(at.wanted<read_action>("GET", "/v1/session/info/x").query.name == "x");
}

TEST_CASE("a change of a session refuses datacenter before id") {
  site at;
  for (std::string path : {"/v1/session/destroy/", "/v1/session/renew/"}) {
    CAPTURE(path);
    CHECK(at.reply("PUT", path + "?dc=dc9") == "400 Missing session");
    CHECK(at.reply("PUT", path + "?ns=a").starts_with("400 Bad request"));
    CHECK(at.reply("PUT", path + "x?dc=dc9") == "500 No path to datacenter");
    CHECK(at.reply("PUT", path + "x?ns=a").starts_with("400 Bad request"));
  }
}

TEST_CASE("sessions are read one by one, by node, or all") {
  site at;
  auto one = at.wanted<read_action>("GET", "/v1/session/info/" +
                                               std::string(no_session));
  CHECK(one.query.kind == query_kind::session_info);
  CHECK(one.query.name == no_session);
  CHECK_FALSE(one.tells_consistency);
  auto of_node = at.wanted<read_action>("GET", "/v1/session/node/n?index=3");
  CHECK(of_node.query.kind == query_kind::session_node);
  CHECK(of_node.query.name == "n");
  CHECK(of_node.options.index == 3);
  CHECK(at.wanted<read_action>("GET", "/v1/session/list").query.kind ==
        query_kind::session_list);
}

TEST_CASE("a read of sessions refuses options, namespace, name, datacenter") {
  site at;
  for (auto [path, missing] :
       {std::pair{"/v1/session/info/", "400 Missing session"},
        std::pair{"/v1/session/node/", "400 Missing node name"}}) {
    CAPTURE(path);
    auto at_path = std::string(path);
    CHECK(at.reply("GET", at_path + "?index=x") == "400 Invalid index");
    CHECK(at.reply("GET", at_path + "?ns=a").starts_with("400 Bad request"));
    CHECK(at.reply("GET", at_path + "?dc=dc9") == missing);
    CHECK(at.reply("GET", at_path + "x?dc=dc9") == "500 No path to datacenter");
  }
  CHECK(at.reply("GET", "/v1/session/list?dc=dc9") ==
        "500 No path to datacenter");
}

TEST_CASE("the id of a session may have large letters") {
  site at;
  auto large = "0000000A-0000-0000-0000-00000000000F";
  auto small = "0000000a-0000-0000-0000-00000000000f";
  CHECK(at.wanted<read_action>("GET", std::string("/v1/session/info/") + large)
            .query.name == small);
  CHECK(at.agent<agent::renew_session>(
              "PUT", std::string("/v1/session/renew/") + large)
            .id == small);
  auto gone = at.wanted<write_action>(
      "PUT", std::string("/v1/session/destroy/") + large);
  CHECK(std::get<model::session_destroy>(gone.command).id == small);
  auto lock = at.wanted<write_action>(
      "PUT", std::string("/v1/kv/k?acquire=") + large, "v");
  CHECK(std::get<model::kv_operation>(lock.command).session == small);
}

} // namespace session_test
