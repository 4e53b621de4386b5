#include "tests/unit/http/routing.hpp"

#include "http/options.hpp"
#include "http/records/acl/encode_acl.hpp"
#include "http/records/acl/render_acl.hpp"
#include "http/records/acl/templated_policies.hpp"
#include "http/records/render.hpp"
#include "protocol/model/acl/acl_rules.hpp"

#include <set>

namespace routes_acl_test {

using namespace praetor;
using namespace praetor::http;
using namespace praetor::http::tests;

struct guarded_site : site {
  guarded_site() {
    node.acl = true;
    node.wall_time = [] { return wall_ns{1}; };
  }
  std::string refusal(const std::string& verb, const std::string& target,
                      std::string body = "") const {
    auto answer = answer_of(ask(verb, target, std::move(body)));
    return std::to_string(answer->status) + " " +
           (answer->body ? *answer->body : "");
  }
};

// Answers that are the same for everybody: nothing in them is anybody's.
const std::set<std::string_view> open_to_all = {
    "/robots.txt", "/v1/openapi.json", "/v1/acl/replication"};

template <class Change>
Change change_of(const write_action& asked) {
  auto& all = std::get<model::acl_change>(asked.command);
  REQUIRE(std::holds_alternative<Change>(all.what));
  return std::get<Change>(all.what);
}

TEST_CASE("no route answers by itself where access control is on") {
  guarded_site at;
  at.node.debug = [] { return true; };
  at.node.ui = true;
  for (auto& route : all_rows())
    for (auto& each : route.operations) {
      if (each.method.empty() || open_to_all.contains(route.pattern))
        continue;
      std::string target(route.pattern);
      if (target.ends_with('/'))
        target += no_session + std::string(each.below);
      auto found = at.ask(std::string(each.method), target, "{}");
      INFO(each.method, " ", target);
      // Refusals of what is malformed or missing tell nothing.
      if (auto* answer = std::get_if<reply_action>(&found.what))
        CHECK(answer->answer->status >= 400);
    }
}

TEST_CASE("every action knows on whose behalf it is") {
  guarded_site at;
  auto request = make_request("GET", "/v1/catalog/nodes");
  auto routed = dispatch(request, at.node, "secret");
  auto& read = std::get<read_action>(routed.what);
  CHECK(read.options.token == "secret");
  auto key = read.cache_key;
  auto other = dispatch(request, at.node, "another");
  CHECK(std::get<read_action>(other.what).cache_key != key);
}

// Whoever has an old token in the environment gets on all the same.
TEST_CASE("what is open to everybody is asked without a token") {
  guarded_site at;
  auto first =
      dispatch(make_request("PUT", "/v1/acl/bootstrap"), at.node, "old");
  CHECK(std::get<write_action>(first.what).token.empty());
  auto places = dispatch(make_request("GET", "/v1/coordinate/datacenters"),
                         at.node, "old");
  CHECK(std::get<agent_action>(places.what).token.empty());
  auto token =
      dispatch(make_request("PUT", "/v1/acl/token", "{}"), at.node, "old");
  CHECK(std::get<write_action>(token.what).token == "old");
}

TEST_CASE("a token is sent in one of three ways") {
  auto token = [](const std::string& query, std::vector<header> headers) {
    return token_of(make_request("GET", "/v1/kv/a" + query, "", headers));
  };
  CHECK(token("", {}) == "");
  CHECK(token("?token=a", {{"X-Consul-Token", "b"}}) == "a");
  CHECK(token("", {{"X-Consul-Token", "b"}, {"Authorization", "Bearer c"}}) ==
        "b");
  CHECK(token("", {{"Authorization", "bearer   c  d"}}) == "c");
  CHECK(token("", {{"Authorization", "Basic c"}}) == "");
  CHECK(token("", {{"Authorization", "Bearer"}}) == "");
}

TEST_CASE("a token is created with ids, and shown") {
  guarded_site at;
  auto asked = at.wanted<write_action>(
      "PUT", "/v1/acl/token",
      R"({"Description":"d","Policies":[{"Name":"p"}],"ExpirationTTL":"60s"})");
  auto change = change_of<model::acl_token_put>(asked);
  CHECK(change.token.accessor == at.node.make_id());
  CHECK(change.policies == std::vector<model::acl_link>{{"", "p"}});
  CHECK(change.ttl == std::chrono::minutes(1));
  REQUIRE(asked.response.shows);
  CHECK(asked.response.shows->query.name == change.token.accessor);
  CHECK(at.refusal("PUT", "/v1/acl/token", R"({"Type":"x"})") ==
        "400 Bad request: Token decoding failed: json: unknown field \"Type\"");
  CHECK(at.refusal("PUT", "/v1/acl/token", R"({"Description":1})") ==
        "400 Bad request: Token decoding failed: json: cannot unmarshal number "
        "into Go struct field .Description of type string");
}

TEST_CASE("clients in Go send times that they do not set") {
  guarded_site at;
  auto asked = at.wanted<write_action>(
      "PUT", "/v1/acl/token",
      R"({"CreateTime":"0001-01-01T00:00:00Z",)"
      R"("ExpirationTime":"0001-01-01T00:00:00Z","Local":false})");
  CHECK(change_of<model::acl_token_put>(asked).token.expires == 0);
  CHECK(at.refusal("PUT", "/v1/acl/token", R"({"CreateTime":"x"})")
            .starts_with("400 Bad request: Token decoding failed: parsing"));
}

TEST_CASE("ids in the path and in the body have to agree") {
  guarded_site at;
  CHECK(at.refusal("PUT", "/v1/acl/policy", R"({"ID":"x"})") ==
        "400 Bad request: Cannot specify the ID when creating a new policy");
  CHECK(at.refusal("PUT", "/v1/acl/policy/a", R"({"ID":"x"})") ==
        "400 Bad request: Policy ID in URL and payload do not match");
  CHECK(at.refusal("GET", "/v1/acl/role/") ==
        "400 Bad request: Missing role ID");
}

TEST_CASE("another datacenter may keep access control") {
  guarded_site at;
  at.node.primary_datacenter = "dc9";
  auto found = at.ask("GET", "/v1/acl/tokens");
  CHECK(std::get<forward_action>(found.what).datacenter == "dc9");
}

TEST_CASE("records are shown with the names of what they are linked to") {
  model::acl_token token;
  token.accessor = "a";
  token.secret = "s";
  token.grants.policies = {"p1", "gone"};
  model::acl_records found;
  found.tokens = {std::make_shared<const model::acl_token>(token)};
  found.policy_names = {{"p1", "one"}};
  read_action asked;
  asked.query.kind = model::query_kind::acl_record;
  CHECK(*render_acl(asked, found, 5)->body ==
        R"({"AccessorID":"a","SecretID":"s","Description":"",)"
        R"("Policies":[{"ID":"p1","Name":"one"}],"Local":false,)"
        R"("CreateTime":"1970-01-01T00:00:00Z","Hash":"","CreateIndex":0,)"
        R"("ModifyIndex":0})");
  found.hides_secrets = true;
  CHECK(render_acl(asked, found, 5)->body->find("\\u003chidden\\u003e") !=
        std::string::npos);
  found.tokens.clear();
  asked.query.name = "zz";
  CHECK(*render_acl(asked, found, 5)->body ==
        "failed acl token lookup: index error: UUID must be 36 characters");
  asked.query.name = no_session;
  CHECK(render_acl(asked, found, 5)->status == 403);
}

TEST_CASE("a client asks what its token allows") {
  model::authorizer who(
      *model::parse_acl_rules(R"(key_prefix "a" { policy = "read" })"), false);
  CHECK(*render_authorizations(
             who, {{"key", "ab", "read"}, {"operator", "", "read"}}, false)
             ->body ==
        R"([{"Resource":"key","Segment":"ab","Access":"read","Allow":true},)"
        R"({"Resource":"operator","Access":"read","Allow":false}])");
  CHECK(authorization_fault({"zap", "", "read"}) ==
        "Invalid ACL resource requested: \"zap\"");
  CHECK(authorization_fault({"node", "", "list"}) ==
        "Invalid access level for node resource: list");
  CHECK(authorization_fault({"key", "", "write-prefix"}) == "");
}

TEST_CASE("a token may be shown with all that it is linked to") {
  guarded_site at;
  auto asked = at.wanted<read_action>("GET", "/v1/acl/token/a?expanded=true");
  CHECK(asked.form == read_form::expanded);
  CHECK(at.wanted<read_action>("GET", "/v1/acl/token/a?expanded=false").form ==
        read_form::plain);
  CHECK(at.refusal("GET", "/v1/acl/token/a?expanded=x") ==
        "400 Bad request: Invalid value for ?expanded: \"x\"");
  model::acl_token token;
  token.grants.services = {{"web", {}}};
  model::acl_policy policy;
  policy.name = "p";
  policy.rules = "acl = \"read\"";
  model::acl_records found;
  found.tokens = {std::make_shared<const model::acl_token>(token)};
  found.policies = {std::make_shared<const model::acl_policy>(policy)};
  auto body = *render_acl(asked, found, 1)->body;
  auto has = [&](const std::string& part) {
    return body.find(part) != std::string::npos;
  };
  CHECK(has(R"("ExpandedPolicies":[{"ID":"","Name":"p")"));
  CHECK(has(R"("Name":"synthetic-policy-)"));
  CHECK(has(R"("AgentACLDefaultPolicy":"allow")"));
  CHECK(has(R"("ResolvedByAgent":"n1")"));
}

TEST_CASE("templates of policies are listed, shown and filled in") {
  guarded_site at;
  auto told = [&](const char* verb, const std::string& path,
                  const char* body = "") {
    auto asked = at.wanted<acl_action>(verb, path, body);
    return *render_templates(std::get<acl::templates>(asked.request), {}, false)
                ->body;
  };
  auto all = told("GET", "/v1/acl/templated-policies");
  for (auto* name : {"builtin/service", "builtin/node", "builtin/dns"})
    CHECK(all.find("\"" + std::string(name) + "\":{\"TemplateName\"") !=
          std::string::npos);
  auto path = std::string("/v1/acl/templated-policy/");
  CHECK(told("GET", path + "name/builtin/dns").find("query_prefix") !=
        std::string::npos);
  auto filled =
      told("POST", path + "preview/builtin/node", R"({"name":"db-1"})");
  CHECK(filled.find(R"(node \"db-1\" {\n\tpolicy = \"write\"\n})") !=
        std::string::npos);
  CHECK(at.refusal("POST", path + "preview/builtin/node", "{}") ==
        "400 Bad request: templated policy \"builtin/node\" requires the "
        "variable \"name\"");
  CHECK(at.refusal("GET", path + "name/builtin/x") ==
        "400 Bad request: Invalid templated policy Name: builtin/x");
  CHECK(told("GET", path + "name/x") ==
        "Bad request: Invalid templated policy Name: x");
}

} // namespace routes_acl_test
