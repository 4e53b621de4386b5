#pragma once

#include "actors/agent/diagnostics/health_monitor.hpp"
#include "protocol/doctor/diagnosis.hpp"

namespace praetor::actors {

using cluster_review = std::function<result<std::vector<health::finding>>()>;

/// The errors are those of the agent's log, which requires agent:read.
bool may_examine(const model::rights& rights, const std::string& node);

/// Removes the clients and names that the token may not read.
void redact(health::agent_problem& problem, const model::rights& rights);

/// Returns a job for another thread, which reviews a server's current state and
/// the observations of all agents.
cluster_review prepare_review(const agent_context& context,
                              const health_monitor& monitor,
                              const model::rights& rights);

} // namespace praetor::actors
