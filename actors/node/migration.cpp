// Spawns a server's actors for a live migration from Consul.

#include "actors/agent/diagnostics/debug_config.hpp"
#include "actors/migration/server_context.hpp"
#include "actors/node/parts.hpp"

namespace praetor::actors {

void node::parts::spawn_migration() {
  if (!config.server)
    return;
  migration_server_context context;
  context.system = &system;
  context.loop = loops.front().get();
  context.config = &serving.facts->config;
  context.shared = core.readers;
  context.tokens = serving.access.tokens;
  context.cluster = core.cluster;
  context.lan = gossip.lan;
  context.consul = spawn_consul_client(system, *context.loop,
                                       published_state_of(core.readers));
  context.applier = core.keeper;
  context.raft = core.raft;
  context.metrics = measured;
  context.own_settings = [current = serving.live_config] {
    return describe_config({*current->load(), {}, {}}).to_json().text;
  };
  context.current_config = [current = serving.live_config] {
    return current->load();
  };
  auto commands = spawn_migration_operator(context);
  auto forwarder = spawn_consul_forwarder(context, commands);
  for (auto& loop : serving.per_loop) {
    loop->services.migration_operator = commands;
    loop->services.consul_forwarder = forwarder;
  }
}

} // namespace praetor::actors
