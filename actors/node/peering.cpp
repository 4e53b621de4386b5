// Wires cluster peering into a server.

#include "actors/node/parts.hpp"
#include "actors/peering/host.hpp"

namespace praetor::actors {

void node::parts::spawn_peering_manager() {
  if (!config.server)
    return;
  auto& first = *loops.front();
  auto host =
      std::make_shared<peering_host>(first, serving.facts->config, core);
  auto actor = spawn_peering(system, first, *apply_loop, core, host);
  for (auto& loop : serving.per_loop)
    loop->services.peering = actor;
  proxies.share_tls_port({std::bind_front(&peering_host::classify, host),
                          [host] { host->stop(); }});
}

} // namespace praetor::actors
