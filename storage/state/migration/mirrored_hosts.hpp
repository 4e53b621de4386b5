#pragma once

#include "storage/state/store.hpp"

namespace praetor::storage {

/// "consul" or "praetor" by the agent that the node runs, or "external".
std::string_view migration_side(const catalog_table& catalog,
                                const std::string& node);

/// Rejects a client's catalog write to the copy of a host that runs Consul,
/// because the mirror would undo it.
status check_mirrored_hosts(const catalog_table& catalog,
                            const model::command& command);

} // namespace praetor::storage
