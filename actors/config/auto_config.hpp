#pragma once

// Validation of the auto_config block.

#include "actors/config/config.hpp"

namespace praetor::actors {

/// Checks both the client's and the server's settings, and expands templates
/// in the server addresses. The TLS settings must be resolved already.
status finish_auto_config(agent_config& config);

} // namespace praetor::actors
