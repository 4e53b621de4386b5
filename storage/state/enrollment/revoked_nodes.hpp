#pragma once

// Edits a backup before its restore is proposed, so that it returns no revoked
// host. Applying the log cannot do that, because all releases must agree on it.

#include "storage/state/store.hpp"

namespace praetor::storage {

/// Revokes the backup's servers and server join tokens that the running cluster
/// does not have. They are lost, and may have been revoked since.
void revoke_lost_servers(state& backup, const state& running);

/// Whether the backup's node belongs to a host that is revoked in either state.
bool is_node_revoked(const state& backup, const state& running,
                     const std::string& name);
/// Deregisters those nodes, which also releases their sessions' locks.
void remove_revoked_nodes(state& backup, const state& running);

} // namespace praetor::storage
