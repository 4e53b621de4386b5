#pragma once

// After a failed first join, the package's loopback server must not run: the
// host's programs would take it for the cluster, and it grants any lock.

#include "actors/host/unit.hpp"

namespace praetor::actors {

/// Stops the agent, and saves `settings` so that it starts only once the host
/// is enrolled. Prints the result.
void stop_until_enrolled(const agent_unit& unit, boost::json::object settings);

/// Does that if the unit is a server on loopback that stores nothing.
void stop_unused_server(const agent_unit& unit);

} // namespace praetor::actors
