#include "storage/state/acl/template_links.hpp"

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

TEST_CASE("a template is written only behind its gate") {
  command write = acl_change{put_policy(app_template("first"), false)};
  CHECK(traits_of(write).gate(write, {}));
  CHECK_FALSE(traits_of(write).gate(
      write, {feature_set::bit(feature_id::policy_templates)}));
}

} // namespace template_links_test
