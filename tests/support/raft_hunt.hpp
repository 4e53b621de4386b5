#pragma once

// Hunts for seeds under which the Raft core breaks a promise. First a storm of
// faults, membership changes, transfers, snapshots and clients; the cluster
// checks safety after every step. Then all faults end: the cluster must serve
// again, and a server that comes back must not depose a healthy leader.

#include "tests/support/model_trace.hpp"

#include <cstdint>

namespace praetor::tests {

/// Whether a promise is broken under this seed. The run has a process of its
/// own, as a failed assertion ends it; that of a mutant prints nothing.
bool breaks_raft(std::uint64_t seed, bool is_mutant);

/// The same when servers lose their disks in the middle of elections and
/// partitions. Each is back with a new id and an empty log, and autopilot lets
/// it replace the old one.
bool breaks_replacement(std::uint64_t seed, bool is_mutant);

/// Runs the storm of `breaks_raft` in this process, and tells its steps.
void trace_raft(std::uint64_t seed, model_trace& into);

} // namespace praetor::tests
