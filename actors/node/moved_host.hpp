#pragma once

#include "actors/config/config.hpp"

namespace praetor::actors {

/// For an agent in a data directory of Consul. Warns if Consul's user could not
/// read what this process writes. Sets `rejoin_after_leave` until the join
/// addresses change, because Consul's lead nowhere after the migration.
void protect_moved_host(agent_config& config);

} // namespace praetor::actors
