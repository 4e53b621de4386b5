#pragma once

#include "actors/messages/cluster_view.hpp"
#include "actors/messages/shared_state.hpp"
#include "protocol/model/enrollment/rotation.hpp"

namespace praetor::actors {

/// Collects the input of the rotation core. `state` must have a trust, and
/// `raft` must come from the leader.
model::rotation_survey survey_rotation(const storage::state& state,
                                       const cluster_view& raft,
                                       const shared_state& node);

/// Sets the triggers that depend on the hosts.
void survey_triggers(const storage::enrollment_table& table, wall_ns witnessed,
                     model::rotation_triggers& triggers);

} // namespace praetor::actors
