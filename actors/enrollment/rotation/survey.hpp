#pragma once

#include "actors/messages/cluster_view.hpp"
#include "actors/messages/shared_state.hpp"
#include "protocol/model/enrollment/rotation.hpp"

namespace praetor::actors {

/// Collects the input of the rotation core. `state` must have a trust, and
/// `raft` must come from the leader.
model::rotation_survey survey_rotation(const storage::state& state,
                                       const cluster_view& raft,
                                       const gossip_status& gossip);

} // namespace praetor::actors
