#pragma once

// Joins Raft's view of the servers with their catalog entries, for the
// operator API.

#include "actors/backup/backup_report.hpp"
#include "actors/messages/cluster_view.hpp"
#include "actors/messages/server_list.hpp"
#include "http/records/agent/servers.hpp"
#include "storage/state/store.hpp"

namespace praetor::actors {

/// The servers of the Raft configuration.
std::vector<http::server_status> describe_servers(const cluster_view& view,
                                                  const storage::state& state);

/// Autopilot's assessment. It includes servers that joined the gossip pool but
/// belong to another cluster, so that operators see why they do not vote.
http::cluster_health assess_cluster(const cluster_view& view,
                                    const storage::state& state,
                                    const server_list& foreign);

http::backup_status describe_backups(const backup_report& report, wall_ns now);

} // namespace praetor::actors
