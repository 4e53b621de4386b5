#pragma once

// The time of day, for records that outlive this process.

#include "actors/base/lab_machine.hpp"
#include "protocol/base/wall_time.hpp"

#include <chrono>

namespace praetor::actors {

inline wall_ns wall_now() {
  if (own_lab_machine) [[unlikely]]
    return own_lab_machine->wall;
  return std::chrono::duration_cast<std::chrono::nanoseconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

inline std::uint64_t wall_now_ms() {
  return static_cast<std::uint64_t>(wall_now() / 1'000'000);
}

inline std::int64_t wall_seconds() {
  return wall_now() / std::nano::den;
}

} // namespace praetor::actors
