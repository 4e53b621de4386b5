#pragma once

// Collects the data of GET /v1/agent/self.

#include "actors/agent/context.hpp"
#include "http/records/agent/self.hpp"

namespace praetor::actors {

/// The data that other actors own.
struct self_inputs {
  local_summary local;
  model::node_coordinate coordinate;
  std::uint64_t event_time = 1;
  gossip_members_ptr lan; // null if the prober did not reply
  gossip_members_ptr wan; // null without a WAN pool
};

http::self_info describe_self(const agent_context& context,
                              const self_inputs& inputs);

} // namespace praetor::actors
