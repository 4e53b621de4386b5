#pragma once

// How CAF is set up in a node.

#include "actors/config/config.hpp"
#include "actors/messages/type_table.hpp"
#include "actors/node/carrier.hpp"
#include "actors/transport/basp.hpp"

#include <caf/actor_system_config.hpp>

namespace praetor::actors {

struct system_config : caf::actor_system_config {
  explicit system_config(const agent_config& config) {
    register_messages(*this);
    if (config.node_transport == "basp")
      io::basp::configure(*this, all_clusters);
    // Slow work only; what must be fast is pinned to a loop. Sharing workers
    // do not wake up when there is nothing to do.
    set("scheduler.policy", caf::atom("sharing"));
    set("scheduler.max-threads", std::size_t{1});
  }
};

} // namespace praetor::actors
