#pragma once

#include "actors/config/config.hpp"

namespace praetor::actors {

/// Checks the settings of WAN federation through mesh gateways.
status check_gateway_federation(agent_config& config);

} // namespace praetor::actors
