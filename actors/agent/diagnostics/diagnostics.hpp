#pragma once

// Serves the read-only endpoints about this node (self, host, metrics,
// profiles, watchers) and pushes gauges to the metrics sinks.

#include "actors/agent/authorized.hpp"
#include "actors/agent/context.hpp"
#include "actors/agent/diagnostics/health_monitor.hpp"
#include "actors/agent/diagnostics/host_gauges.hpp"
#include "actors/agent/diagnostics/usage_reporter.hpp"
#include "actors/agent/events/user_events.hpp"
#include "actors/agent/membership/coordinate_sender.hpp"
#include "actors/runtime/blocking_worker.hpp"
#include "protocol/gossip/member_incidents.hpp"
#include "protocol/gossip/recent_failures.hpp"

namespace praetor::actors {

/// Each profiler has a thread.
inline constexpr std::size_t profilers_max = 8;

/// Each pending review of the cluster holds a snapshot of the state.
inline constexpr std::size_t reviews_max = 32;

/// How often gauges are pushed to statsd and similar sinks (Consul's value).
inline constexpr span gauges_interval = std::chrono::seconds(1);

/// The actors whose state appears in the responses.
struct diagnostics_sources {
  agent_actor agent;
  coordinate_sender_actor coordinates;
  user_events_actor events;
};

using diagnostics_actor = caf::typed_actor<
    serves<http::agent::self>, serves<http::agent::host>,
    serves<http::agent::metrics>, serves<http::agent::profile>,
    serves<http::agent::server_health>, serves<http::agent::list_watchers>,
    serves<http::agent::problems>,
    /// A member's health report.
    caf::replies_to<at::received, gossip_datagram>::with<gossip_datagram>,
    /// Timer of the health monitor.
    caf::reacts_to<at::probe>,
    /// For the monitor and the `serf.*` metrics.
    caf::reacts_to<at::report, pool_event>,
    /// Timer: sample metrics, and push the gauges.
    caf::reacts_to<at::tick>>;

struct diagnostics_state {
  diagnostics_state() = default;
  static inline const char* name = "diagnostics";

  agent_context_ptr context;
  diagnostics_sources sources;
  prng rng{1};
  gossip::recent_failures member_failures;
  host_gauges host;
  gossip::member_incidents incidents;
  std::unique_ptr<health_monitor> monitor;
  usage_reporter usage;
  fair_quota profilers{profilers_max};
  blocking_worker reviewer;
  fair_quota reviews{reviews_max};
};

using diagnostics_ptr = io::pinned_ptr<diagnostics_actor, diagnostics_state>;

diagnostics_actor::behavior_type diagnostics(diagnostics_ptr self,
                                             agent_context_ptr context,
                                             diagnostics_sources sources,
                                             std::uint64_t seed);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::diagnostics_sources)
