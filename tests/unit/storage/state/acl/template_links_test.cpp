#include "storage/state/acl/template_links.hpp"

#include "protocol/model/acl/acl_markers.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/acl_tenants.hpp"
#include "protocol/model/acl/builtin_policies.hpp"
#include "protocol/model/command_traits.hpp"
#include "storage/consul/template_export.hpp"
#include "storage/state/acl/template_writes.hpp"
#include "storage/state/acl/token_rules.hpp"

#include <doctest/doctest.h>

namespace template_links_test {

using namespace praetor;
using namespace praetor::model;

acl_policy app_template(const std::string& id) {
  return {id, "template:app", "", R"(key "{{.Name}}" { policy = "deny" })"};
}

acl_token linked_token() {
  acl_token token{.accessor = "a", .secret = "s"};
  token.grants.services = {{"web", {}}};
  token.grants.templates = {{"app", template_variables{"web"}, {}, "first"}};
  return token;
}

TEST_CASE("a link to a deleted template denies everything, and stays broken") {
  storage::acl_table table;
  auto token = linked_token();
  REQUIRE(table.restore(token));
  REQUIRE(table.restore(app_template("second")));
  CHECK_FALSE(has_all_templates(table, token));
  CHECK(rules_of(table, token, "dc1").own == deny_everything());
  token.grants.templates.front().id.clear();
  acl_change update{acl_token_put{token, acl_token_put::kind::update}};
  CHECK_FALSE(prepare_template_write(update, table));
  auto exported = without_custom_templates(table);
  auto rules = rules_of(exported, *exported.token("a"), "dc1");
  REQUIRE(rules.policies.size() == 1);
  CHECK(rules.policies.front()->rules == write_acl_rules(deny_everything()));
  CHECK(rules.own == acl_rules());
}

TEST_CASE("the rendered templates of a token are bounded") {
  storage::acl_table table;
  auto record = app_template("first");
  record.rules.insert(record.rules.find('{'), 8192, 'k');
  REQUIRE(table.restore(record));
  auto token = linked_token();
  CHECK(rules_of(table, token, "dc1").own != deny_everything());
  token.grants.templates.resize(32, linked_token().grants.templates.front());
  CHECK(rules_of(table, token, "dc1").own == deny_everything());
}

templated_policy application(const char* name) {
  return {"builtin/application", template_variables{name}};
}

TEST_CASE("an application has its own keys, and no others") {
  for (const auto* name : {"config", "service", "_rexec", "a/b", "a,b", ".."})
    CHECK_FALSE(render_template(application(name)));
  CHECK(render_template(application("grpc.health.v1.Add")));
  const authorizer rights(
      *parse_acl_rules(*render_template(application("userService"))), false);
  for (const auto* key : {"userService/a", "service/userService/leader"})
    CHECK(rights.allows(resource::key, key, access::write));
  for (const auto* key : {"config/userService,dev/a", "config/application/a"}) {
    CHECK(rights.allows(resource::key, key, access::read));
    CHECK_FALSE(rights.allows(resource::key, key, access::write));
  }
  for (const auto* key : {"userService2/a", "config/userService2/a"})
    CHECK_FALSE(rights.allows(resource::key, key, access::read));
}

TEST_CASE("a template for programs is exported as a policy") {
  acl_token token{.accessor = "a", .secret = "s"};
  token.grants.templates = {application("web")};
  storage::acl_table table;
  REQUIRE(table.restore(token));
  auto exported = without_custom_templates(table);
  auto rules = rules_of(exported, *exported.token("a"), "dc1");
  CHECK(rules.policies.at(0)->rules == *render_template(application("web")));
  CHECK(rules.own == acl_rules());
}

} // namespace template_links_test
