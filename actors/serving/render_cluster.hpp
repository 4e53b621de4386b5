#pragma once

// The servers of the cluster in the shapes of Consul's operator API.

#include "actors/messages/interfaces.hpp"
#include "actors/backup/backup_report.hpp"
#include "storage/state/store.hpp"

#include <chrono>

namespace praetor::actors {

http::rendered_ptr render_raft_configuration(const cluster_view& seen,
                                             const storage::state& state,
                                             bool pretty);

/// The backups that the leader makes. Ages are as of `now`.
http::rendered_ptr render_backups(const backup_report& seen, wall_ns now,
                                  bool pretty);

/// What autopilot thinks of the servers. `now` is the time of the walls,
/// since clients are told when each of them became as it is.
http::rendered_ptr
render_server_health(const cluster_view& seen, const storage::state& state,
                     http::agent::health_form form,
                     std::chrono::system_clock::time_point now, bool pretty);

} // namespace praetor::actors
