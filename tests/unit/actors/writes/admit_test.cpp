#include "actors/writes/admit.hpp"

#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/migration/record.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace admit_test {

using origin = command_origin;
using origins = std::vector<origin>;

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
};

TEST_CASE_FIXTURE(entrance, "no origin passes a closed feature gate") {
  const model::history_erase erasure{"key"};
  CHECK(rejected(erasure).empty());
  node.gossip.set_allowed(model::feature_id::release_0_7, false);
  CHECK(rejected(erasure) == all);
  CHECK(rejected(model::kv_operation{model::kv_verb::renew, "key"}).empty());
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
