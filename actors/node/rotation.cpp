#include "actors/config/identity_files.hpp"
#include "actors/enrollment/rotation/driver.hpp"
#include "actors/node/parts.hpp"

namespace praetor::actors {

void node::parts::spawn_rotation() {
  if (!config.server)
    return;
  rotation_driver_deps deps{core.raft, core.readers, certificates.links(), {}};
  if (config.tls.enrollment.is_applied)
    if (auto identity = load_host_identity(config.data_dir))
      deps.host_id = identity->host.id;
  spawn_rotation_driver(system, *leader_loop, std::move(deps));
}

} // namespace praetor::actors
