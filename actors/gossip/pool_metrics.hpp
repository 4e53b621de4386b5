#pragma once

#include "actors/metrics/recorder.hpp"
#include "protocol/gossip/core.hpp"

namespace praetor::actors {

/// Records what the core has counted since `reported`, and updates that.
void measure_pool(const metrics_recorder& metrics,
                  const gossip::counters& current, gossip::counters& reported);

} // namespace praetor::actors
