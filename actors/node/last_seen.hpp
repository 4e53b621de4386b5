#pragma once

// Implements `server_rejoin_age_max` with Consul's server_metadata.json, in
// which a server records when it last ran.

#include "actors/config/config.hpp"

namespace praetor::actors {

inline constexpr span last_seen_interval = std::chrono::hours(1);

/// Fails if this server has been stopped for longer than the setting allows.
status check_last_seen(const agent_config& config);

/// Records the current time if the setting is in use. Otherwise it removes the
/// file, which would be outdated when the setting is enabled again.
void record_last_seen(const agent_config& config);

} // namespace praetor::actors
