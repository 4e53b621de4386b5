#pragma once

// Faults that last long enough for applications to notice: outages, restarts of
// agents, and hosts that are slow or half connected.

#include "actors/sim/applications/site.hpp"

namespace praetor::actors::sim::apps {

std::vector<storm_event> host_faults(site& where);

} // namespace praetor::actors::sim::apps
