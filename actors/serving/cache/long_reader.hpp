#pragma once

// Schedules the jobs that would stall a loop, such as large reads and
// compression, on CAF's pool. All loops of a node share one such actor.

#include "actors/messages/read_interfaces.hpp"
#include "actors/serving/cache/unsent_answers.hpp"

#include <caf/fwd.hpp>

namespace praetor::actors {

class node_usage;

/// Requests that wait for a job. A change can wake this many blocking queries.
inline constexpr std::size_t long_reads_max = 262'144;

/// Runs up to `cores + job_sizes - 1` jobs at once. Their responses count as
/// `unsent`, unless that is null. Their CPU time is charged to `usage`.
long_reader_actor
spawn_long_reader(caf::actor_system& system, unsent_answers* unsent,
                  unsigned cores,
                  const std::shared_ptr<node_usage>& usage = {});

} // namespace praetor::actors
