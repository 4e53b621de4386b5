#pragma once

// Who this node is, and the files of its services and checks, from its data
// directory.

#include "actors/agent/local_store.hpp"
#include "actors/config/config.hpp"

namespace praetor::actors {

/// The configured id, or the one in the data directory, or a new one that is
/// kept there.
result<std::string> find_node_id(const agent_config& config);

/// The files of services and checks, in a data directory; null in -dev.
std::shared_ptr<local_persistence> open_local_files(const agent_config& config);

} // namespace praetor::actors
