#include "tests/support/fault_plan.hpp"

#include "protocol/base/prng.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>

namespace praetor::tests {
namespace {

constexpr std::array step_fault_names = {
    "fails_before", "fails_after", "arrives_late", "stalls",
    "crash_before", "crash_after", "leader_change"};

#ifdef __SANITIZE_ADDRESS__
constexpr std::size_t fault_stride_min = 23;
#else
constexpr std::size_t fault_stride_min = 1;
#endif

step_fault nth_step_fault(std::size_t number) {
  return static_cast<step_fault>(1 + number % step_fault_names.size());
}

} // namespace

step_fault fault_plan::next(const std::string& label) {
  auto planned = faults.extract(steps++);
  if (!planned)
    return step_fault::none;
  injected +=
      step_fault_names.at(static_cast<std::size_t>(planned.mapped()) - 1);
  injected +=
      " at step " + std::to_string(planned.key()) + " (" + label + "); ";
  return planned.mapped();
}

void for_each_fault(const std::function<void(fault_plan&)>& scenario,
                    std::size_t stride) {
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
