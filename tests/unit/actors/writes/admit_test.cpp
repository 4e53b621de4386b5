#include "actors/writes/admit.hpp"

#include "protocol/model/acl/builtin_policies.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/migration/record.hpp"
#include "tests/support/discovery_commands.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace admit_test {

using origin = command_origin;
using origins = std::vector<origin>;
using model::feature_id;

static_assert(
    !std::is_constructible_v<proposal, std::shared_ptr<const std::string>>);
static_assert(!std::is_constructible_v<admitted_command,
                                       std::shared_ptr<const std::string>>);

model::command mesh_write(const model::mesh_change& change) {
  return model::mesh_command{encode_change(change)};
}

struct entrance {
  shared_state node;
  origins all{origin::api,          origin::agent,   origin::bootstrap,
              origin::restore_plan, origin::restore, origin::replication,
              origin::migration,    origin::server};

  origins rejected(const model::command& command) const {
    auto found = all;
    std::erase_if(found, [&](origin from) {
      return admit(command, from, node).has_value();
    });
    return found;
  }
  origins checked_by_leader(const model::command& command) const {
    auto found = all;
    std::erase_if(found, [&](origin from) {
      return !admit(command, from, node)->needs_leader_check;
    });
    return found;
  }
  void expect_gate(feature_id feature, const model::command& command) {
    CAPTURE(command.index());
    CHECK(rejected(command).empty());
    node.gossip.set_allowed(feature, false);
    CHECK(rejected(command) == all);
    node.gossip.set_allowed(feature, true);
  }
};

TEST_CASE_FIXTURE(entrance, "no origin passes a closed feature gate") {
  expect_gate(feature_id::later_records,
              model::kv_operation{model::kv_verb::renew, "key"});
  expect_gate(feature_id::later_records, model::keys_restore{});
  expect_gate(feature_id::later_records, model::journal_note{});
  expect_gate(feature_id::later_records, mesh_write(model::config_remove_if{}));
  expect_gate(feature_id::later_records,
              model::acl_change{model::put_policy({.name = "team/a"}, false)});
  expect_gate(feature_id::current_api, mesh_write(model::virtual_ips_enable{}));
  expect_gate(feature_id::current_api, model::peering_command{});
  expect_gate(feature_id::enrollment, model::enrollment_command{});
  expect_gate(feature_id::client_limits, model::client_limit_set{});
  expect_gate(feature_id::local_logins, model::login_home_set{});
  expect_gate(feature_id::discovery_rules, model::floor_expire{});
  expect_gate(feature_id::floor_decay, model::floor_shrink{});
  expect_gate(feature_id::backup_policy, model::backup_policy_set{});
  expect_gate(feature_id::discovery_rules, tests::set_floor(1));
  expect_gate(feature_id::current_api, model::migration_command{});
}

TEST_CASE_FIXTURE(entrance, "TTLs and migrations continue if a gate closes") {
  node.gossip.set_allowed(feature_id::later_records, false);
  node.gossip.set_allowed(feature_id::current_api, false);
  CHECK(rejected(model::end_overdue{}).empty());
  CHECK(rejected(model::session_renew{}).empty());
  CHECK(rejected(model::migration_command{.expected = 7}).empty());
}

TEST_CASE_FIXTURE(entrance, "copies skip the rules for new input") {
  model::query_put query;
  query.query.pattern.type = "name_prefix_match";
  query.query.pattern.regexp = "(";
  CHECK(rejected(query) == origins{origin::api, origin::restore_plan});
  model::config_put put;
  put.entry.name = "db";
  put.entry.body.emplace<model::service_defaults>().mutual_tls_mode =
      "permissive";
  CHECK(rejected(mesh_write(put)) ==
        origins{origin::api, origin::bootstrap, origin::restore_plan});
}

TEST_CASE_FIXTURE(entrance, "a client's fenced write stays out of the log") {
  auto migrating = std::make_shared<storage::state>();
  migrating->migration = std::make_shared<model::migration>();
  node.state.publish(migrating);
  CHECK(rejected(model::kv_operation{.key = "key"}) ==
        origins{origin::api, origin::restore_plan});
  CHECK(rejected(model::catalog_deregister{"node"}).empty());
}

TEST_CASE_FIXTURE(entrance, "the leader checks locks and new mesh writes") {
  model::kv_operation lock{model::kv_verb::lock, "key"};
  CHECK(checked_by_leader(model::kv_operation{.key = "key"}).empty());
  CHECK(checked_by_leader(lock) == origins{origin::api, origin::agent});
  CHECK(checked_by_leader(model::transaction{{lock}}) ==
        checked_by_leader(lock));
  CHECK(checked_by_leader(mesh_write(model::intention_remove{})) ==
        origins{origin::api, origin::bootstrap});
}

} // namespace admit_test
} // namespace praetor::actors
