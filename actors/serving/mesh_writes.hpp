#pragma once

// Validates a client's change of config entries, intentions or virtual IPs
// before it is proposed.

#include "actors/messages/shared_state.hpp"
#include "http/action.hpp"
#include "protocol/model/command.hpp"

namespace praetor::actors {

/// Whether the command is validated against other mesh records, so that a
/// follower must catch up first.
bool depends_on_mesh_state(const model::command& command);

/// Also adapts the command to the releases of the servers.
status prepare_mesh_write(model::mesh_command& command,
                          const storage::state& state,
                          const gossip_status& servers);

/// The first mistake in the config entry or proxy that an accepted command
/// writes; empty if there is none.
std::string write_warning(const model::command& command);

/// Logs the warning of a successful write, and adds it to the response.
http::rendered_ptr with_warning(http::rendered_ptr response,
                                const std::string& warning);

/// The error for a record that the first release cannot store.
error older_server_error();

} // namespace praetor::actors
