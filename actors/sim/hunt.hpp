#pragma once

// Runs many seeds, a few at a time in a process of their own, so that a failed
// assertion ends a run and not the hunt.

#include "actors/sim/run.hpp"

namespace praetor::actors::sim {

/// The result of one run.
struct hunted {
  std::uint64_t seed = 0;
  bool passed = false;
  std::string why; // the output of a failed run
  std::uint64_t hash = 0;
  span time{};
  std::uint64_t messages = 0;
  bool is_undecided = false; // the search for an order gave up
  coverage covered;
  caller_report callers = {};
};

struct hunt_options {
  run_options each; // of all runs, but for the seed
  std::uint64_t first_seed = 1;
  std::uint64_t seeds = 1;
  unsigned jobs = 1;
  bool goes_on = false; // after the first failure
};

/// Calls `report` after each run. Returns the failed run with the lowest seed.
std::optional<hunted> hunt(const hunt_options& chosen,
                           const std::function<void(const hunted&)>& report);

struct run_output {
  std::string failure; // what the run returned, or why its process ended
  std::string told;
};
/// A run tells the sink what its caller is to know even if it is cut short.
using apart_run = std::function<std::string(const trace::line_sink&)>;
/// Runs it in a process of its own.
run_output run_apart(const apart_run& work);

/// Runs a seed again, in a process of its own, and draws it there, even if an
/// assertion ends the run. Returns what `draw` does.
bool film(run_options chosen, std::function<bool(recorded_run)> draw);

} // namespace praetor::actors::sim
