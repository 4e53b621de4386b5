#pragma once

// GET /v1/agent/metrics in Consul's JSON format and in Prometheus's text
// format, and the actor profile of /debug/pprof/goroutine.

#include "http/rendered.hpp"
#include "protocol/base/metric_labels.hpp"
#include "protocol/base/recent_values.hpp"
#include "protocol/base/tally.hpp"
#include "protocol/base/time.hpp"
#include "protocol/base/wall_time.hpp"

namespace praetor::http {

struct gauge_value {
  std::string name;
  std::uint64_t value = 0;
  metric_labels labels = {};
};

/// The statistics of a counter or a timer.
struct metric_series {
  std::string name;
  metric_labels labels;
  tally recent;         // over the last aggregation interval
  tally total;          // since the agent started
  recent_values latest; // the samples from which quantiles are computed
};

/// One of the `process_*` metrics that all Prometheus clients export.
struct process_value {
  std::string name;
  std::string type;
  double value = 0;
};

/// Names include the metrics prefix, and equal names must be adjacent.
struct metrics_snapshot {
  std::vector<gauge_value> gauges;
  std::vector<metric_series> counters;
  std::vector<metric_series> timers;
};

/// `interval` is the aggregation interval, and `unix_seconds` the current time.
rendered_ptr render_metrics(const metrics_snapshot& metrics, span interval,
                            std::int64_t unix_seconds, bool pretty);

/// Renders Prometheus's text exposition format 0.0.4.
rendered_ptr render_prometheus(const metrics_snapshot& metrics,
                               const std::vector<process_value>& process);

/// The combined load of all actors with one name.
struct actor_usage {
  std::string name;
  span busy{};
  std::size_t queued_messages = 0;
  std::size_t instances = 0;
};

/// Renders a text table with the busiest actor first.
rendered_ptr render_actor_table(std::vector<actor_usage> actors);

/// Renders a pprof profile in which actors take the place of goroutines.
rendered_ptr render_actor_profile(const std::vector<actor_usage>& actors,
                                  wall_ns now);

} // namespace praetor::http
