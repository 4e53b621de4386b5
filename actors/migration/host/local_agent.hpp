#pragma once

// Reads from the HTTP API of this host's agent, whether Consul or praetor.

#include "actors/migration/host/files.hpp"
#include "http/cli/migrate/host.hpp"

namespace praetor::actors::host_move {

class local_agent {
public:
  local_agent(const http::cli::host_move_options& options,
              const agent_files& files);

  const std::string& token() const { return api_.how().token; }
  result<boost::json::value> get(const std::string& target) const;

  /// The agent's own view of its services.
  result<model::host_health> health() const;
  /// Succeeds if the host has joined its cluster, and is no less healthy than
  /// before, both for the agent and in the catalog.
  status verify(const model::host_health& before) const;

  /// The addresses of the first praetor agents in Consul's catalog.
  result<std::vector<std::string>> mirrored_addresses() const;
  /// Describes the sessions that end when this agent stops.
  result<std::vector<std::string>> sessions() const;
  /// The services that are healthy only on this host.
  result<std::vector<std::string>> sole_instances() const;
  bool has_proxies() const;

private:
  http::client::client api_;
  std::string node_;
};

} // namespace praetor::actors::host_move
