#pragma once

// Decides how many event loops serve clients, and whether they busy-poll.

#include "actors/config/config.hpp"

namespace praetor::actors {

/// More loops than this have not been measured to help.
inline constexpr int event_loops_max = 4;

struct loop_plan {
  unsigned count = 1;
  /// The loops that serve HTTP while there are few connections. They leave a
  /// core to the Raft loop and the log writer.
  unsigned for_few = 1;
  bool polls = false;
};

struct cpu_budget {
  unsigned cores = 1;
  bool has_quota = false;
};

/// What the CPU affinity and the cgroup of this process allow.
cpu_budget process_cpu_budget();

/// Settings that the operator has not set follow from the budget.
loop_plan plan_loops(const performance_settings& settings, cpu_budget budget);

/// Parses PRAETOR_LOOPS. A value out of range means the nearest limit, and an
/// empty one gives 0, which selects the default.
int parse_event_loops(const std::string& text);

} // namespace praetor::actors
