#include "actors/serving/mesh_writes.hpp"

#include "actors/serving/jwt_references.hpp"
#include "protocol/model/mesh/permissive_tls.hpp"
#include "storage/state/mesh_table.hpp"

namespace praetor::actors {

bool depends_on_mesh_state(const model::command& command) {
  const auto* encoded = std::get_if<model::mesh_command>(&command);
  if (!encoded)
    return false;
  auto change = model::decode_change(encoded->change);
  if (!change)
    return false;
  const auto* put = std::get_if<model::config_put>(&*change);
  return put ? is_permissive(put->entry) : concerns_jwt_references(*change);
}

status prepare_mesh_write(model::mesh_command& command,
                          const storage::state& state,
                          const gossip_status& servers) {
  auto change = model::decode_change(command.change);
  if (!change)
    return change.failure();
  const auto& mesh = storage::mesh_of(state);
  bool is_gate_open = servers.allows(gossip::feature_id::current_api);
  auto ok = prepare_jwt_references(*change, mesh, is_gate_open);
  if (ok && servers.has_older_servers() && is_of_later_release(*change))
    ok = older_server_error();
  if (ok && !is_gate_open)
    ok = adapt_to_older_servers(*change);
  if (const auto* put = std::get_if<model::config_put>(&*change); ok && put)
    ok = check_permissive_tls(put->entry, mesh);
  if (ok)
    command.change = model::encode_change(*change);
  return ok;
}

error older_server_error() {
  return fail(errc::unavailable, "a server runs an older release that cannot "
                                 "store this entry: upgrade all servers first");
}

} // namespace praetor::actors
