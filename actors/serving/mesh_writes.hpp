#pragma once

// Validates a client's change of config entries, intentions or virtual IPs
// before it is proposed.

#include "actors/messages/shared_state.hpp"
#include "protocol/model/command.hpp"

namespace praetor::actors {

/// Whether the command is validated against other mesh records, so that a
/// follower must catch up first.
bool depends_on_mesh_state(const model::command& command);

/// Also adapts the command to the releases of the servers.
status prepare_mesh_write(model::mesh_command& command,
                          const storage::state& state,
                          const gossip_status& servers);

/// The error for a record that the first release cannot store.
error older_server_error();

} // namespace praetor::actors
