#include "storage/consul/archive_writer.hpp"
#include "storage/consul/state.hpp"
#include "storage/state/migration/difference.hpp"
#include "storage/state/migration/record.hpp"

#include <doctest/doctest.h>

using namespace praetor;

namespace {

model::outcome apply_next_entry(storage::state& state,
                                const model::command& command) {
  model::change_set changes;
  return storage::apply(state, state.applied + 1, command, changes);
}

model::command copy_command_for(const storage::state& state,
                                const storage::import_batch& batch) {
  return model::migration_command{model::migration_command::verb_of::copy,
                                  state.migration->modified,
                                  encode_import(batch)};
}

storage::state migrating_with_policies(const std::vector<std::string>& names) {
  storage::state state;
  apply_next_entry(state, model::put_migration({.consul = {{"http://a"}}}));
  state.acl.restore(storage::acl_table::table_indexes{.policies = 1});
  for (const auto& name : names)
    REQUIRE(state.acl.restore(model::acl_policy{
        .id = std::to_string(state.acl.size()), .name = name}));
  return state;
}

} // namespace

TEST_CASE("policies that swap names can be imported one record at a time") {
  auto local = migrating_with_policies({"a", "b"});
  auto consul = migrating_with_policies({"b", "a"});
  for (const auto& record : configuration_difference(local, consul).records)
    CHECK(
        apply_next_entry(local, copy_command_for(local, {.records = {record}}))
            .failure.code == errc::ok);
  CHECK(configuration_difference(local, consul).records.empty());
  CHECK(local.acl.policy_named("b")->id == "0");
}

TEST_CASE("a deposed leader's import does not follow that of its successor") {
  auto local = migrating_with_policies({"a"});
  auto late = copy_command_for(
      local, configuration_difference(local, storage::state()));
  apply_next_entry(local, copy_command_for(local, {.index_floor = 500}));
  auto outcome = apply_next_entry(local, late);
  CHECK_FALSE(outcome.accepted);
  CHECK(outcome.index > 500);
  CHECK(local.acl.policy_named("a"));
}

TEST_CASE("a rollback archive retains the records of newer Consul releases") {
  // MessagePack, in octal: system metadata, a resource and a key.
  const std::string newer = "\037\202\243Key\260intention-format"
                            "\245Value\254config-entry\052\243abc";
  const std::string base = "\200" + newer + "\002\201\243Key\245stale";
  storage::state local;
  local.applied = 70;
  auto unused = [](auto...) { return std::string(); };
  auto archive =
      write_rollback_state(local, {base, {}, true}, {unused, unused});
  REQUIRE(archive);
  CHECK(archive->find(newer) != std::string::npos);
  CHECK(archive->find("stale") == std::string::npos);
  auto restored = storage::read_consul_state(*archive);
  REQUIRE(restored);
  CHECK(restored->has_intention_entries);
  CHECK(restored->rollback_marker == 70);
}
