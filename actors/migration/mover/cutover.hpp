#pragma once

#include "actors/migration/mover/replica.hpp"

namespace praetor::actors {

/// Takes the record from `copying` to `cut_over`. Consul is only read, and
/// remains the home until the last log entry, so a failure needs no repair
/// beyond resetting the phase.
status run_cutover(mover_round& round, consul_replica& replica);

} // namespace praetor::actors
