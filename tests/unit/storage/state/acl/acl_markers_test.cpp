// Servers of all releases must derive the same ACL records from the same log.

#include "protocol/model/acl/acl_markers.hpp"
#include "storage/state/acl/acl_checks.hpp"

#include <doctest/doctest.h>

namespace acl_markers_test {

using namespace praetor;
using namespace praetor::model;

constexpr const char* record_id = "11111111-2222-4333-8444-555555555555";

bool applies(storage::acl_table& table, const acl_change& change) {
  change_set changes;
  return static_cast<bool>(table.apply(table.changed() + 1, change, changes));
}

TEST_CASE("an oidc method in the log of an earlier release stays rejected") {
  acl_auth_method method{
      .name = "m", .type = "oidc", .modified = by_current_rules};
  storage::acl_table table;
  CHECK_FALSE(applies(table, {acl_auth_method_put{method, ""}}));
  method.state_key = "key";
  CHECK(applies(table, {acl_auth_method_put{method, ""}}));
}

TEST_CASE("templates and long lifetimes apply only with their marker") {
  acl_auth_method_put method{
      {.name = "m", .type = "jwt", .max_token_ttl = 2 * token_ttl_max}, ""};
  acl_binding_rule_put rule{{.id = record_id,
                             .auth_method = "m",
                             .bind_type = template_bind_type,
                             .bind_name = "builtin/dns"}};
  acl_token_put token{.token = {.accessor = record_id, .secret = record_id},
                      .ttl = 2 * token_ttl_max};
  storage::acl_table table;
  for (auto change :
       {acl_change{method}, acl_change{rule}, acl_change{token}}) {
    CHECK(!applies(table, change));
    mark_current_rules(change);
    CHECK(applies(table, change));
  }
}

TEST_CASE("a logged policy with mistakes is applied and can be written again") {
  for (const char* rules : {R"(keys "" { policy = "read" })",
                            R"({"key": {"a": [{"policy": []}]}})"}) {
    storage::acl_table table;
    acl_change change{
        acl_policy_put{{.id = record_id, .name = "p", .rules = rules}}};
    CHECK(!storage::check_acl_change(change, table));
    CHECK(applies(table, change));
    CHECK(storage::check_acl_change(change, table));
  }
}

} // namespace acl_markers_test
