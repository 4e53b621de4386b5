#pragma once

// Settings that released versions accepted with any value. A configuration that
// started an agent must continue to do so, so a bad value causes a warning.

#include "actors/config/draft.hpp"

namespace praetor::actors {

/// Turns the unknown keys and wrong types in `locality` into warnings.
void downgrade_block_errors(reading_log& log, agent_config& config);

/// Replaces each bad value with a usable one, and adds a warning.
void replace_unusable_values(agent_config& config);

} // namespace praetor::actors
