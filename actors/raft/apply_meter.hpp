#pragma once

#include "actors/metrics/recorder.hpp"
#include "actors/runtime/loop.hpp"

namespace praetor::actors {

/// Samples once a second how busy the state applier and its shards are. It runs
/// on their loop, because only that thread may read their loads.
void spawn_apply_meter(caf::actor_system& system, io::loop& apply_loop,
                       metrics_recorder metrics);

} // namespace praetor::actors
