#pragma once

// HTTP sessions record empty results here, and the health monitor judges them.

#include "protocol/doctor/empty_lookups.hpp"

#include <atomic>
#include <mutex>

namespace praetor::actors {

struct empty_lookup_board {
  std::mutex mutex; // guards `lookups`
  health::empty_lookups lookups;
  /// False while `lookups` is empty. Blocking queries then need no lock.
  std::atomic<bool> has_lookups{false};
};

} // namespace praetor::actors
