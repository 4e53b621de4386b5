#pragma once

#include "actors/config/config.hpp"

namespace praetor::actors {

/// Checks the settings of WAN federation through mesh gateways. Earlier
/// releases started with combinations that cannot work, so these only disable
/// the feature and add a warning.
status check_gateway_federation(agent_config& config);

} // namespace praetor::actors
