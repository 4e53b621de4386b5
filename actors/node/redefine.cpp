// Hands the reloadable settings to the parts of a node.

#include "actors/node/parts.hpp"

#include "actors/node/memory_limits.hpp"

#include <caf/send.hpp>

namespace praetor::actors {

void node::define(const agent_config& config,
                  std::vector<model::service_definition> services,
                  std::vector<model::check_definition> checks) {
  auto& parts = *parts_;
  parts.serving.configure(config, std::move(services), std::move(checks),
                          std::exchange(parts.kept, {}));
  parts.watches.configure(config);
  limit_client_memory(config.limits);
  parts.tls_guard.on_loaded(config);
}

status node::check_new_certificates(const agent_config& fresh) const {
  return parts_->tls_guard.may_load(fresh);
}

void node::redefine(agent_config fresh) {
  auto& parts = *parts_;
  auto services = std::exchange(fresh.services, {});
  auto checks = std::exchange(fresh.checks, {});
  parts.serving.live_config->store(std::make_shared<const agent_config>(fresh));
  parts.certificates.reload(fresh, parts.http);
  parts.probes->reload(fresh);
  parts.http.limit_connections(fresh.limits);
  parts.proxies.limit_connections(fresh.limits.grpc_max_conns_per_client);
  parts.carrier->limit_connections(fresh.limits.rpc_max_conns_per_client);
  if (fresh.server && !fresh.dev_mode)
    caf::anon_send(parts.core.raft, at::reload::value,
                   snapshot_rules_of(fresh));
  define(fresh, std::move(services), std::move(checks));
}

std::shared_ptr<const agent_config> node::current_config() const {
  return parts_->serving.live_config->load();
}

} // namespace praetor::actors
