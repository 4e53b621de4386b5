#pragma once

// The fields of config entries that change the answers of service discovery.

#include "protocol/model/mesh/config_entry.hpp"

namespace praetor::model {

inline constexpr std::string_view locality_failover = "failover";

// In these functions, a null entry has neither field.

/// PrioritizeByLocality.Mode; empty if it is not set.
std::string_view locality_mode(const config_entry* entry);
/// MinHealthyPercent, from 0 to 100.
int floor_percent(const config_entry* entry);

inline bool has_discovery_rule(const config_entry* entry) {
  return floor_percent(entry) > 0 || !locality_mode(entry).empty();
}

} // namespace praetor::model
