#pragma once

// Derives an agent's problems from its jobs, resources and configuration.

#include "actors/agent/context.hpp"
#include "protocol/doctor/agent_report.hpp"

namespace praetor::actors {

using agent_problems = std::vector<health::agent_problem>;

/// Advances the boards of the node and the process, and returns their records.
std::vector<job_record> current_jobs(const agent_context& context);
health::agent_problem problem_of(const job_record& job, instant now);

/// Reports the jobs whose code publishes a state instead of outcomes.
void poll_job_states(const agent_context& context);

/// Open files, memory, the certificate's expiry and the clock.
agent_problems find_host_problems(const agent_context& context,
                                  std::int64_t clock_ahead_ms);
agent_problems find_proxy_problems(const agent_context& context);
agent_problems find_client_limits(const agent_context& context);
agent_problems find_security_gaps(const agent_config& config,
                                  bool encrypts_gossip);

} // namespace praetor::actors
