#pragma once

// The checks of `migrate host`, which run before any agent is stopped.

#include "actors/migration/host/local_agent.hpp"
#include "actors/migration/host/report.hpp"
#include "actors/migration/host/server_probe.hpp"

namespace praetor::actors::host_move {

struct move_context {
  const http::cli::host_move_options& options;
  move_report& report;
  host_units units;
  agent_files files;
  local_agent agent{options, files};
  host_agent target = options.back ? host_agent::consul : host_agent::praetor;
  std::vector<probed_server> servers = {};
  std::string phase = {}; // the last one that was read
};

/// Reads the migration's status, even without an agent, and updates `phase`.
result<boost::json::value> read_migration(move_context& host);

/// How far the other side's catalog is behind that of `origin`.
std::chrono::duration<double> mirror_lag(const boost::json::value& migration,
                                         host_agent origin);

/// Whether `agent` would give this host the cluster's keys and locks.
status check_phase(const std::string& phase, host_agent agent);

/// Reports each check, and completes the record with the servers and the
/// health.
void run_preflight(move_context& host);

} // namespace praetor::actors::host_move
