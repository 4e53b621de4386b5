#pragma once

// One run of the simulator: a storm of faults, the recovery, and the final
// checks.

#include "actors/sim/applications/report.hpp"
#include "actors/sim/faults/faults.hpp"
#include "actors/sim/recording.hpp"

namespace praetor::actors::sim {

struct run_options {
  world_options world;
  span storm_time = std::chrono::minutes(1);
  const profile* faults = nullptr;           // null: the default profile
  bool records = false;                      // for a picture
  std::function<void(recording&)> on_record; // gets the recording at the start
  /// Injects the faults; none: the storm does, for `storm_time`.
  std::function<void(sim::world&, storm&)> rage;
};

struct run_result {
  /// The first violation; empty for a run that passed.
  std::string violation;
  std::string fault_sequence; // empty: none
  std::uint64_t hash = 0;     // of all events
  span time{};                // virtual
  trace_counts counts;
  client_counts users;
  std::uint64_t operations = 0; // in the checked history
  std::uint64_t states = 0;     // visited by its check
  bool is_undecided = false;    // the check gave up
  modify_index entries = 0;     // applied
  std::uint64_t deeds = 0;      // requests of programs to their agents
  std::uint64_t renewals = 0;   // acknowledged to the holders of sessions
  recorded_run recorded;
  caller_report callers;
  bool passed() const { return violation.empty(); }
};

/// Aborts when an assertion of a server fails.
run_result run(const run_options& chosen);

/// Ends all faults, after which every server must serve again and all must
/// agree. Violations go to the world's checks.
void check_recovery(world& one);
/// Checks the clients' history, at the end of a run.
void check_history(world& one, run_result& result);

} // namespace praetor::actors::sim
