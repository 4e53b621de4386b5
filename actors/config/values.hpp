#pragma once

// Checks of single settings whose type allows more values than they do.

#include "actors/config/draft.hpp"

namespace praetor::actors {

/// Adds errors to `bad_values`, and warnings to the configuration.
void check_single_values(config_draft& draft);

} // namespace praetor::actors
