#include "actors/config/loop_plan.hpp"

#include "actors/base/host_limits.hpp"

#include <algorithm>
#include <cstdlib>

namespace praetor::actors {

cpu_budget process_cpu_budget() {
  return {usable_cores(), has_cpu_quota()};
}

loop_plan plan_loops(const performance_settings& settings, cpu_budget budget) {
  loop_plan plan;
  if (settings.event_loops > 0) {
    plan.for_few = plan.count = static_cast<unsigned>(settings.event_loops);
  } else {
    plan.count = std::min(budget.cores, unsigned{event_loops_max});
    plan.for_few = std::clamp(budget.cores - 1, 1u, plan.count);
  }
  // Polling would take the only core from clients, or use up a quota.
  plan.polls =
      settings.busy_polling.value_or(budget.cores > 1 && !budget.has_quota);
  return plan;
}

int parse_event_loops(const std::string& text) {
  if (text.empty())
    return 0;
  auto count = std::strtol(text.c_str(), nullptr, 10);
  return static_cast<int>(std::clamp(count, 1L, long{event_loops_max}));
}

} // namespace praetor::actors
