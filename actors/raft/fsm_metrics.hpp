#pragma once

#include "actors/metrics/recorder.hpp"
#include "protocol/model/command.hpp"

namespace praetor::actors {

/// Records the time that applying a command took, if Consul has a timer for it.
void measure_command(const metrics_recorder& metrics,
                     const model::command& command, span duration);

} // namespace praetor::actors
