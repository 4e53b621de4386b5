// Wires cluster peering into a server.

#include "actors/node/parts.hpp"
#include "actors/peering/manager.hpp"

namespace praetor::actors {

void node::parts::spawn_peering_manager() {
  if (!config.server)
    return;
  auto& first = *loops.front();
  auto manager = std::make_shared<peering_manager>(first, facts->config, core);
  auto actor = spawn_peering(system, first, *apply_loop, core, manager);
  for (auto& loop : per_loop)
    loop->services.peering = actor;
  proxies.share_tls_port({std::bind_front(&peering_manager::classify, manager),
                          [manager] { manager->stop(); }});
}

} // namespace praetor::actors
