#pragma once

// Responses of the operator API about the Raft configuration, Autopilot and
// backups.

#include "http/agent_action.hpp"

#include <chrono>
#include <optional>

namespace praetor::http {

struct server_status {
  std::string id;
  std::string name;
  std::string address;
  std::string version;
  model::string_map meta; // of the server's `consul` service
  bool is_leader = false;
  bool is_voter = false;
  bool is_healthy = false;
  /// The server is in the gossip pool, but belongs to another Raft cluster.
  bool is_foreign = false;
  std::optional<span> since_last_contact; // empty if there never was any
  span stable_for{};                      // since `is_healthy` last changed
  std::uint64_t last_term = 0;
  std::uint64_t last_index = 0;
};

struct cluster_health {
  std::vector<server_status> servers;
  bool is_healthy = true;
  std::size_t failure_tolerance = 0; // voters that may fail without an outage
};

/// GET /v1/operator/raft/configuration.
rendered_ptr
render_raft_configuration(const std::vector<server_status>& servers,
                          bool pretty);

/// GET /v1/operator/autopilot/health or /state, depending on `form`.
rendered_ptr render_cluster_health(const cluster_health& cluster,
                                   agent::health_form form,
                                   std::chrono::system_clock::time_point now,
                                   bool pretty);

struct backup_status {
  struct backup_file {
    std::string path;
    wall_ns created_at = 0;
    std::uint64_t age_seconds = 0;
    std::uint64_t bytes = 0;
  };

  bool is_enabled = false;
  std::optional<backup_file> last;
  std::string location;
  std::uint64_t interval_seconds = 0;
  std::uint64_t retain = 0;
  bool is_thinned = false; // older backups stay for hours, days and weeks
  std::string key;
  std::string warning;
  std::string failure; // why the last attempt failed; empty if it succeeded
  wall_ns failed_at = 0;
};

rendered_ptr render_backup_status(const backup_status& backups, bool pretty);

} // namespace praetor::http
