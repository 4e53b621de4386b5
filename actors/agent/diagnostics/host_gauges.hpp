#pragma once

#include "actors/metrics/metrics.hpp"

namespace praetor::actors {

/// Maintains the gauges of `telemetry.enable_host_metrics`.
class host_gauges {
public:
  /// Reads the host's usage, at most once in `metrics_interval`.
  void update(metrics_registry& metrics, const std::string& data_dir,
              instant now);

private:
  /// Clock ticks of all processors since boot.
  struct cpu_ticks {
    std::uint64_t user = 0;
    std::uint64_t system = 0;
    std::uint64_t idle = 0;
    std::uint64_t iowait = 0;
    std::uint64_t total = 0;
  };

  void update_cpu(metrics_registry& metrics);

  cpu_ticks ticks_;
  instant due_{};
};

} // namespace praetor::actors
