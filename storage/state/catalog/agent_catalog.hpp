#pragma once

// Anti-entropy of one agent: what the catalogue must learn or forget so that it
// shows the agent's node, services and checks as the agent knows them.

#include "protocol/agent/repairs.hpp"
#include "protocol/model/local_state.hpp"
#include "storage/state/catalog/catalog_table.hpp"

namespace praetor::storage {

/// `self` is the node's record.
agent::repairs repairs_of(const model::local_state& local,
                          const model::node& self,
                          const catalog_table& catalog);

} // namespace praetor::storage
