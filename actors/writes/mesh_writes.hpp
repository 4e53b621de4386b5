#pragma once

// Validates a client's change of config entries, intentions or virtual IPs
// before it is proposed.

#include "protocol/model/command.hpp"

namespace praetor::model {
struct mesh_change;
}
namespace praetor::storage {
class mesh_table;
}

namespace praetor::actors {

/// Whether the command is validated against other mesh records, so that a
/// follower must catch up first.
bool depends_on_mesh_state(const model::command& command);

/// Bounds the RBAC rules that proxies get for the destination of intentions.
status check_rbac_size(const model::mesh_change& change,
                       const storage::mesh_table& mesh);

/// The first mistake in the config entry or proxy that an accepted command
/// writes; empty if there is none.
std::string write_warning(const model::command& command);

} // namespace praetor::actors
