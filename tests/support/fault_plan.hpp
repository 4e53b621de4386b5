#pragma once

// Repeats a deterministic scenario with each kind of fault at each I/O step.

#include <cstdint>
#include <functional>
#include <map>
#include <string>

namespace praetor::tests {

enum class step_fault : std::uint8_t {
  none,
  fails_before, // reports a failure, and has no effect
  fails_after,  // takes effect, but reports a failure
  arrives_late, // reports a failure, and takes effect later
  stalls,       // takes longer than any timeout
  crash_before,
  crash_after,
  leader_change, // the old leader keeps running
};

struct fault_plan {
  std::map<std::size_t, step_fault> faults; // by step
  std::size_t steps = 0;
  std::string injected; // for the report of a failed test

  /// Counts a step, and returns its fault.
  step_fault next(const std::string& label);
};

/// Runs `scenario` without a fault, with every single fault, and with random
/// pairs of faults. A `stride` above 1 runs a sample, as sanitizer builds do.
void for_each_fault(const std::function<void(fault_plan&)>& scenario,
                    std::size_t stride = 1);

} // namespace praetor::tests
