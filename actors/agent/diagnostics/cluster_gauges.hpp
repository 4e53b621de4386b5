#pragma once

// Gauges that describe the cluster instead of this process.

#include "actors/agent/diagnostics/metrics.hpp"

namespace praetor::actors {

/// Adds the record counts and the remaining lifetimes of the mesh's CAs.
void add_state_gauges(const storage::state& state, std::int64_t unix_seconds,
                      gauge_list& gauges);

void add_member_gauges(const gossip_members& pool, gauge_list& gauges);

/// Converts a Unix time to the value of an expiry gauge, which is 0 afterwards.
std::uint64_t seconds_until(std::int64_t expiry, std::int64_t unix_seconds);

} // namespace praetor::actors
