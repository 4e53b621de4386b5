#pragma once

// How answers show MinHealthyPercent. storage/state/discovery/floors.hpp
// decides which instances it holds.

#include "protocol/model/records.hpp"

namespace praetor::model {

inline constexpr int floor_percent_max = 100;
/// After so long, a failing instance no longer counts; see `floor_expire`.
inline constexpr span floor_memory = std::chrono::minutes(10);
/// After so long, a failure beside passing instances may be a scale-down.
inline constexpr span floor_decay_delay = std::chrono::minutes(2);

struct floor_counts {
  std::uint64_t counted = 0; // passing, or healthy until recently
  std::uint64_t passing = 0;
  std::uint64_t held = 0;
  bool operator==(const floor_counts&) const = default;
};

struct floor_status {
  int percent = 0; // 0: the service has no floor
  floor_counts instances;
  floor_counts proxies;

  bool is_holding() const { return instances.held + proxies.held > 0; }
  bool operator==(const floor_status&) const = default;
};

/// The status by which discovery selects and weighs an instance.
inline std::string_view effective_status(const service_entry& entry) {
  return entry.is_held ? check_status::passing : worst_status(entry.checks);
}

/// Shows the checks of a held instance as passing, with their true status in
/// the output. consul-template filters a `?passing` response again by them.
service_entry with_effective_checks(service_entry entry);

} // namespace praetor::model
