#include "protocol/model/command_traits.hpp"

#include "protocol/model/mesh/mesh_change.hpp"

#include <doctest/doctest.h>

namespace praetor::model {
namespace command_traits_test {

void expect_row(const command& sample, int tag, bool is_fenced,
                const std::string& timer = "") {
  CAPTURE(tag);
  CHECK(encode(sample)[0] == tag);
  CHECK(writes_homed_data(sample) == is_fenced);
  const auto* name = traits_of(sample).apply_timer.name_for(sample);
  CHECK(timer == (name != nullptr ? name : ""));
}

TEST_CASE("released commands keep their tag, fence and timer") {
  expect_row(kv_operation{}, 1, true, "fsm.kvs");
  expect_row(transaction{}, 2, false, "fsm.txn");
  expect_row(transaction{{kv_operation{}}}, 2, true, "fsm.txn");
  expect_row(catalog_register{}, 3, false, "fsm.register");
  expect_row(catalog_deregister{}, 4, false, "fsm.deregister");
  expect_row(session_create{}, 5, true, "fsm.session");
  expect_row(session_destroy{}, 6, true, "fsm.session");
  expect_row(reap_tombstones{}, 7, false, "fsm.tombstone");
  expect_row(transaction{{node_operation{}}}, 8, false, "fsm.txn");
  expect_row(transaction{{node_operation{}, kv_operation{}}}, 8, true,
             "fsm.txn");
  expect_row(autopilot_set{}, 9, false, "fsm.autopilot");
  expect_row(query_put{}, 10, true, "fsm.prepared-query");
  expect_row(query_remove{}, 11, true, "fsm.prepared-query");
  expect_row(restore_part{}, 12, false);
  expect_row(restore_abort{}, 13, false);
  expect_row(coordinate_update{}, 14, false, "fsm.coordinate.batch-update");
  expect_row(keys_restore{}, 30, true, "fsm.kvs");
  expect_row(journal_note{}, 31, false);
  expect_row(peering_command{}, 43, false);
  expect_row(migration_command{}, 45, false);
  expect_row(enrollment_command{}, 47, false);
  expect_row(kv_operation{kv_verb::renew}, 50, true, "fsm.kvs");
  expect_row(session_create{{}, span(1)}, 51, true, "fsm.session");
  expect_row(session_renew{}, 52, true);
  expect_row(end_overdue{}, 53, true);
  expect_row(client_limit_set{}, 54, false);
  expect_row(reap_mesh_indexes{}, 55, false);
  expect_row(floor_expire{}, 57, false);
  expect_row(floor_shrink{}, 58, false);
  expect_row(backup_policy_set{}, 61, false);
  expect_row(login_home_set{}, 56, false);
  expect_row(generation_begin{}, 63, false);
  expect_row(history_erase{}, 64, false);
}

TEST_CASE(
    "the fence and timer of an ACL or mesh command depend on its change") {
  using kind = acl_remove::kind;
  expect_row(acl_change{acl_policy_put{}}, 20, true, "fsm.acl.policy");
  expect_row(acl_change{acl_policy_put{}, 7}, 62, true, "fsm.acl.policy");
  expect_row(acl_change{acl_begin{}}, 20, false, "fsm.acl.token");
  expect_row(acl_change{acl_remove{kind::role}}, 20, true, "fsm.acl.role");
  expect_row(acl_change{acl_remove{kind::expired_tokens}}, 20, false,
             "fsm.acl.token");
  auto mesh = [](const mesh_change& change) {
    return mesh_command{encode_change(change)};
  };
  expect_row(mesh(config_remove{}), 40, true, "fsm.config_entry");
  expect_row(mesh(intention_remove{}), 40, true, "fsm.intention");
  expect_row(mesh(roots_remove{}), 40, false, "fsm.ca");
  expect_row(mesh(virtual_ips_enable{}), 40, false);
  expect_row(mesh_command{"damaged"}, 40, false);
}

} // namespace command_traits_test
} // namespace praetor::model
