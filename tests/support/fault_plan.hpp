#pragma once

// Repeats a deterministic scenario with each kind of fault at each I/O step.

#include "protocol/base/prng.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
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

inline constexpr std::array step_fault_names = {
    "fails_before", "fails_after", "arrives_late", "stalls",
    "crash_before", "crash_after", "leader_change"};

#ifdef PRAETOR_UNOPTIMIZED
inline constexpr std::size_t fault_stride_min = 23;
#else
inline constexpr std::size_t fault_stride_min = 1;
#endif

inline step_fault nth_step_fault(std::size_t number) {
  return static_cast<step_fault>(1 + number % step_fault_names.size());
}

inline step_fault fault_plan::next(const std::string& label) {
  auto planned = faults.extract(steps++);
  if (!planned)
    return step_fault::none;
  injected +=
      step_fault_names.at(static_cast<std::size_t>(planned.mapped()) - 1);
  injected +=
      " at step " + std::to_string(planned.key()) + " (" + label + "); ";
  return planned.mapped();
}

/// Runs `scenario` without a fault, with every single fault, and with random
/// pairs of faults. A `stride` above 1 runs a sample, as sanitizer builds do.
inline void for_each_fault(const std::function<void(fault_plan&)>& scenario,
                           std::size_t stride = 1) {
  stride = std::max(stride, fault_stride_min);
  auto run = [&](fault_plan plan) {
    INFO("faults: ", plan.injected);
    scenario(plan);
    return plan;
  };
  constexpr auto kinds = step_fault_names.size();
  auto steps = run({}).steps;
  REQUIRE(steps > 0);
  for (std::size_t i = 0; i < steps * kinds; i += stride)
    REQUIRE(run({.faults = {{i / kinds, nth_step_fault(i)}}}).faults.empty());
  // The second fault follows soon, so that it hits the recovery from the first.
  prng random(seed() + 5701);
  for (std::size_t i = 0; i < 50 / stride; ++i) {
    fault_plan plan;
    auto first = random.below(steps);
    for (auto step : {first, first + 1 + random.below(12)})
      plan.faults[step] = nth_step_fault(random.below(kinds));
    run(plan);
  }
}

} // namespace praetor::tests
