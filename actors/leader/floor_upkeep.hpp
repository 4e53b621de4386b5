#pragma once

// Decides on the leader which failed instances stop counting towards
// MinHealthyPercent.

#include "actors/leader/session_expirer.hpp"

namespace praetor::actors {

/// Call this every `tombstone_tick`. Followers count ticks too, so an election
/// does not restart the time.
void age_floors(session_expirer_ptr self, const storage::state& newest);

/// Call this after a change of the state.
void forget_replaced_instances(session_expirer_ptr self);

} // namespace praetor::actors
