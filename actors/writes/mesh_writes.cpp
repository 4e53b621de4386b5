#include "actors/writes/mesh_writes.hpp"

#include "actors/writes/jwt_references.hpp"
#include "http/records/mesh/encode_mesh.hpp"
#include "http/records/mesh/mesh_checks.hpp"
#include "http/xds/access.hpp"
#include "protocol/model/expansion_limits.hpp"
#include "protocol/model/mesh/permissive_tls.hpp"
#include "storage/state/mesh/mesh_table.hpp"

namespace praetor::actors {
namespace {

// Measures an intention as a proxy's agent does.
std::size_t rbac_bytes_of(const model::intention& intention) {
  if (intention.permissions_json.empty() && intention.token_json.empty())
    return 0;
  return http::xds::request_rule_bytes({http::xds::permission_of(intention)});
}

std::string service_warning(const model::service& instance) {
  return instance.proxy ? http::warning_line("service " + instance.name,
                                             http::proxy_warning(instance))
                        : "";
}

} // namespace

// An intention without permissions, such as an urgent deny, always fits.
status check_rbac_size(const model::mesh_change& change,
                       const storage::mesh_table& mesh) {
  const auto* set = std::get_if<model::intentions_set>(&change);
  const auto* put = std::get_if<model::intention_put>(&change);
  if (!set && !put)
    return {};
  auto written = set ? std::span(set->all) : std::span(&put->what, 1);
  model::expansion_budget budget(model::limit_on::rbac_bytes);
  for (const auto& intention : written)
    if (!budget.spend(rbac_bytes_of(intention)))
      break;
  if (budget.spent() > 0 && (put || set->source))
    for (const auto& other : mesh.intentions_for(written[0].destination))
      if (other->source != written[0].source &&
          !budget.spend(rbac_bytes_of(*other)))
        break;
  return budget.check("Permissions and JWT");
}

std::string write_warning(const model::command& command) {
  if (const auto* write = std::get_if<model::catalog_register>(&command))
    return write->service ? service_warning(*write->service) : "";
  if (const auto* transaction = std::get_if<model::transaction>(&command))
    for (const auto& operation : transaction->operations)
      if (const auto* step = std::get_if<model::service_operation>(&operation))
        if (auto warning = service_warning(step->service); !warning.empty())
          return warning;
  const auto* encoded = std::get_if<model::mesh_command>(&command);
  if (!encoded)
    return {};
  auto change = model::decode_change(encoded->change);
  const auto* put = change ? std::get_if<model::config_put>(&*change) : nullptr;
  if (!put)
    return {};
  return http::warning_line(std::string(name_of(kind_of(put->entry))) + "/" +
                                put->entry.name,
                            http::entry_warning(put->entry));
}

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

} // namespace praetor::actors
