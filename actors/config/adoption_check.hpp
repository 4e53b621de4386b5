#pragma once

#include "actors/config/config.hpp"
#include "protocol/model/enrollment/records.hpp"

namespace praetor::actors {

/// Fails unless hosts that this CA enrolls and this server accept each other.
status check_adoption(const agent_config& server, const model::agent_ca& ca);

} // namespace praetor::actors
