#pragma once

#include "protocol/model/health_summary.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// Omits the ephemeral hosts that are down, with their instances. A host
/// remains if one of its services has no healthy instance left.
std::vector<model::health_subject>
without_scaled_in_hosts(const state& current,
                        std::vector<model::health_subject> subjects);

} // namespace praetor::storage
