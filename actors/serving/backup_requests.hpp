#pragma once

// Lists the scheduled backups of all servers, and downloads one in parts.

#include "actors/serving/execution.hpp"
#include "storage/disk/undo_files.hpp"

namespace praetor::actors {

/// One for each loop; null on a client agent.
std::shared_ptr<backup_access>
make_backup_access(const agent_config& config,
                   std::shared_ptr<storage::undo_files> undo_files);

/// For `list_backups` and `read_backup`. Neither needs a leader.
void execute_backup_request(const open_request& to, const serving_parts& with,
                            const http::snapshot_action& action);

/// `snapshot agent` recognizes its cluster by these, even if its token cannot
/// read the Raft configuration.
http::rendered_ptr with_servers(const serving_parts& with,
                                const http::rendered& archive);

} // namespace praetor::actors
