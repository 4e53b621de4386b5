#pragma once

#include "actors/agent/diagnostics/health_monitor.hpp"
#include "http/rendered.hpp"

namespace praetor::actors {

/// GET /v1/agent/jobs
http::rendered_ptr render_own_jobs(const agent_context& context,
                                   const health_monitor& monitor,
                                   const model::rights& rights, bool pretty);
/// GET /v1/operator/agents
http::rendered_ptr render_fleet(const health::fleet_summary& fleet,
                                const std::vector<health::finding>& findings,
                                bool pretty);

} // namespace praetor::actors
