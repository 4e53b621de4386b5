#pragma once

// Returns free heap memory to the operating system when the agent is idle.

#include "protocol/base/time.hpp"

#include <cstddef>

namespace praetor::actors {

/// Returns the heap's free pages to the operating system.
void give_back_memory();

/// Decides when to give memory back: after the start, and whenever the process
/// comes to rest after much work, such as a restore or a crowd of watchers.
class trim_schedule {
public:
  /// How long to wait for the next look.
  std::chrono::seconds next_look() const {
    return looks_ < std::size(first_looks) ? first_looks[looks_] : period;
  }
  /// `used` is the processor time of the process since its start.
  bool is_due(span used);

private:
  // After the start, and again after the first round of most checks.
  static constexpr std::chrono::seconds first_looks[] = {
      std::chrono::seconds(5), std::chrono::seconds(7)};
  static constexpr std::chrono::seconds period{3};

  std::size_t looks_ = 0;
  span used_{};
  bool has_worked_ = false;
};

/// Of all threads, since the start.
span processor_time();

} // namespace praetor::actors
