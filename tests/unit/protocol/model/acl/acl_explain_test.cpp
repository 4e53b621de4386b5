#include "protocol/model/acl/acl_explain.hpp"

#include "protocol/model/acl/acl_rules.hpp"

#include <doctest/doctest.h>

namespace acl_explain_test {

using namespace praetor;
using namespace praetor::model;
using model::access;

// The decision, followed by the names of the deciding policies.
std::string explained(const access_question& question) {
  const std::vector<acl_policy> policies = {
      {"1", "keys", "", R"(key_prefix "a/" { policy = "write" })"},
      {"2", "reader", "", R"(key_prefix "a/" { policy = "read" })"},
      {"3", "secret", "", R"(key "a/s" { policy = "deny" })"},
      {"4", "services", "", R"(service_prefix "" { policy = "write" })"},
      {"5", "vault", "", R"(service "vault" { policy = "deny" })"},
      {"6", "intentions", "",
       R"(service_prefix "" { policy = "read" intentions = "write" })"},
      {"7", "operator", "", R"(operator = "write")"},
      {"8", "mesh", "", R"(mesh = "read")"}};
  acl_rules merged;
  for (const auto& policy : policies)
    merge(merged, *parse_acl_rules(policy.rules));
  access_explainer explainer(authorizer(merged, false), question);
  for (const auto& policy : policies)
    explainer.add(policy, "");
  auto found = std::move(explainer).finish();
  std::string text = found.is_allowed ? "allow" : "deny";
  for (const auto& rule : found.deciding)
    text += " " + rule.source.name;
  return text;
}

TEST_CASE("an explanation names the rule that the authorizer has used") {
  CHECK(explained({resource::key, "a/b"}) == "allow keys");
  CHECK(explained({resource::key, "a/s"}) == "deny secret");
  CHECK(explained({resource::key, "b"}) == "deny");
  CHECK(explained({resource::key, "a/", access::write, true}) == "deny secret");
  CHECK(explained({resource::service, "web"}) == "allow services");
  CHECK(explained({resource::service, "VAULT"}) == "deny vault");
  CHECK(explained({resource::intention, "web"}) == "allow intentions");
  CHECK(explained({resource::intention, "*", access::write}) == "deny vault");
  CHECK(explained({resource::peering, "", access::write}) == "allow operator");
  CHECK(explained({resource::mesh, "", access::write}) == "deny mesh");
}

} // namespace acl_explain_test
