#pragma once

// Collects the data of GET /v1/agent/metrics. A metric has Consul's name if
// Consul measures the same quantity.

#include "actors/agent/context.hpp"
#include "http/records/agent/metrics.hpp"
#include "protocol/gossip/recent_failures.hpp"

namespace praetor::actors {

using gauge_list = std::vector<http::gauge_value>;

inline constexpr const char* member_failures_gauge = "serf.member.failures";

/// Computes all gauges, sorted by name and without the metrics prefix.
gauge_list collect_gauges(const agent_context& context,
                          const local_summary& local, const gossip_members& lan,
                          const gossip::recent_failures& member_failures);

/// For the JSON format: the gauges, and the counters and timers with values in
/// the last interval. Applies the configured prefix and filter.
http::metrics_snapshot recent_metrics(const agent_context& context,
                                      gauge_list gauges);

/// For Prometheus: the gauges, and all counters and timers since the start.
/// Applies the configured prefix and filter.
http::metrics_snapshot cumulative_metrics(const agent_context& context,
                                          gauge_list gauges);

std::vector<http::process_value> process_values();

/// The load of the main actors on all loops, sorted by name. Must be called on
/// the agent's loop.
std::vector<http::actor_usage>
collect_actor_usage(const agent_context& context);

} // namespace praetor::actors
