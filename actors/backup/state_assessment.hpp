#pragma once

// Runs `migrate check` on a state that was imported from Consul. It answers the
// check's requests from that state, so that both find the same problems.

#include "storage/consul/state.hpp"

namespace praetor::actors {

/// The records that would block a migration.
storage::finding_list find_blockers(const storage::state& imported);

/// All findings of the import and of the check, including warnings.
std::vector<std::string> assess_import(const storage::consul_state& imported);

} // namespace praetor::actors
