#include "actors/writes/first_mesh_write.hpp"

#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

bool may_need_virtual_ip(const model::command& command) {
  if (const auto* write = std::get_if<model::catalog_register>(&command))
    return write->service && storage::is_connect(*write->service);
  if (const auto* batch = std::get_if<model::transaction>(&command))
    return std::ranges::any_of(batch->operations, [](const auto& operation) {
      const auto* step = std::get_if<model::service_operation>(&operation);
      return step && storage::is_connect(step->service);
    });
  return std::holds_alternative<model::mesh_command>(command);
}

bool writes_mesh_record(const model::mesh_command& command) {
  auto change = model::decode_change(command.change);
  return change && (std::holds_alternative<model::config_put>(*change) ||
                    std::holds_alternative<model::intention_put>(*change) ||
                    std::holds_alternative<model::intentions_set>(*change));
}

} // namespace

outcome_handler after_virtual_ips(caf::scheduled_actor* self,
                                  const cluster_client_actor& cluster,
                                  const shared_state& node,
                                  const model::command& command,
                                  outcome_handler done) {
  if (!may_need_virtual_ip(command))
    return done;
  auto newest = node.state.newest();
  const auto* mesh = std::get_if<model::mesh_command>(&command);
  if (storage::mesh_of(*newest).virtual_ips.is_enabled() ||
      (mesh && !writes_mesh_record(*mesh)))
    return done;
  auto enable = admit(
      model::mesh_command{model::encode_change(model::virtual_ips_enable{})},
      command_origin::server, node);
  return [=, done = std::move(done)](const model::outcome& outcome) {
    if (outcome.failure.code != errc::ok || !outcome.failures.empty())
      return done(outcome);
    // The write has succeeded in any case. After a failure, the leader's
    // `connect_ca` retries.
    submit(self, cluster, enable,
           [=](const model::outcome&) { done(outcome); });
  };
}

} // namespace praetor::actors
