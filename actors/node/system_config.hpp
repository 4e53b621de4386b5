#pragma once

// How CAF is set up in a node.

#include "actors/base/host_limits.hpp"
#include "actors/config/config.hpp"
#include "actors/messages/read_interfaces.hpp"
#include "actors/messages/type_table.hpp"
#include "actors/node/carrier.hpp"
#include "actors/transport/basp.hpp"

#include <caf/actor_system_config.hpp>

#include <algorithm>

namespace praetor::actors {

/// Each thread has its own heap, so more of them would mostly cost memory.
inline constexpr unsigned job_cores_max = 8;

/// The threads of a server's pool that `long_reader` leaves to other actors.
inline constexpr std::size_t spare_pool_threads = 2;

struct system_config : caf::actor_system_config {
  explicit system_config(const agent_config& config)
      : job_cores(config.server ? std::min(usable_cores(), job_cores_max) : 1) {
    register_messages(*this);
    if (config.node_transport == "basp")
      io::basp::configure(*this, all_clusters);
    // Slow work only; what must be fast is pinned to a loop. Sharing workers
    // do not wake up when there is nothing to do.
    set("scheduler.policy", caf::atom("sharing"));
    set("scheduler.max-threads",
        job_cores + job_sizes - 1 + (config.server ? spare_pool_threads : 0));
  }

  /// The cores for large reads. A client agent only compresses responses.
  unsigned job_cores;
};

} // namespace praetor::actors
