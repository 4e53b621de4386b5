#pragma once

// Checks members, agents and the catalogue after all faults have ended.

#include "actors/sim/clients/workload.hpp"

namespace praetor::actors::sim {

/// All members must see each other, and the catalogue must show them with
/// exactly the services and checks of their agents. Then a client node fails
/// for good or leaves, which must show everywhere too. Violations go to the
/// world's checks.
void check_members(world& one, const workload& programs, prng chance);

} // namespace praetor::actors::sim
