#include "protocol/model/mesh/permissive_tls.hpp"

namespace praetor::model {

bool is_permissive(const config_entry& entry) {
  if (const auto* service = std::get_if<service_defaults>(&entry.body))
    return service->mutual_tls_mode == "permissive";
  const auto* global = std::get_if<proxy_defaults>(&entry.body);
  return global && global->mutual_tls_mode == "permissive";
}

status check_permissive_tls(const config_entry& entry,
                            const entry_source& stored) {
  auto old = stored.find(kind_of(entry), entry.name);
  if (!is_permissive(entry) || (old && is_permissive(*old)))
    return {};
  auto mesh = stored.find(entry_kind::mesh, mesh_settings);
  if (mesh &&
      std::get<mesh_config>(mesh->body).allow_enabling_permissive_mutual_tls)
    return {};
  return bad_input("cannot set MutualTLSMode=permissive because "
                   "AllowEnablingPermissiveMutualTLS=false in the mesh config "
                   "entry");
}

} // namespace praetor::model
