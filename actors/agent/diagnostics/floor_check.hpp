#pragma once

#include "actors/messages/shared_state.hpp"

namespace praetor::actors {

/// On the leader, reports the services whose MinHealthyPercent is holding.
void poll_floors(const shared_state& shared);

} // namespace praetor::actors
