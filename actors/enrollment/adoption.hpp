#pragma once

// The preconditions for enrollment in a cluster that was configured by hand.

#include "actors/base/shared_cell.hpp"
#include "actors/config/config.hpp"
#include "actors/messages/gossip_interfaces.hpp"

namespace praetor::actors {

struct adoption_parts {
  std::shared_ptr<shared_cell<agent_config>> config;
  gossip_prober_actor lan;
};

} // namespace praetor::actors
