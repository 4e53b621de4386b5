#pragma once

// The preconditions for enrollment in a cluster that was configured by hand.

#include "actors/base/shared_cell.hpp"
#include "actors/config/config.hpp"
#include "actors/messages/gossip_interfaces.hpp"
#include "protocol/model/enrollment/records.hpp"

namespace praetor::actors {

struct adoption_parts {
  std::shared_ptr<shared_cell<agent_config>> config;
  gossip_prober_actor lan;
};

/// Fails unless hosts that this CA enrolls and this server accept each other.
status check_adoption(const agent_config& server, const model::agent_ca& ca);

} // namespace praetor::actors
