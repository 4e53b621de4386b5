#pragma once

// Periodically sends this node's network coordinate, which the LAN prober
// computes, to the servers.

#include "actors/agent/context.hpp"

namespace praetor::actors {

/// The minimum time between two updates from one node (Consul's value).
inline constexpr span coordinate_interval = std::chrono::seconds(15);
/// The delay of the first update with -dev, where a user is waiting for it.
inline constexpr span coordinate_interval_dev = std::chrono::seconds(1);
/// In large pools the interval grows, so that all nodes together stay below
/// this rate of updates (Consul's value).
inline constexpr std::size_t coordinates_per_second = 64;

using coordinate_sender_actor = caf::typed_actor<
    /// Returns the coordinate as of the last update.
    caf::replies_to<at::coordinate>::with<model::node_coordinate>,
    /// Whether the cluster has a known leader.
    caf::reacts_to<at::lead, bool>,
    /// Timer: the next update is due.
    caf::reacts_to<at::tick>>;

struct coordinate_sender_state {
  coordinate_sender_state() = default;
  static inline const char* name = "coordinate_sender";

  agent_context_ptr context;
  prng rng{1};
  bool has_leader = false;
  model::node_coordinate latest;
};

using coordinate_sender_ptr =
    io::pinned_ptr<coordinate_sender_actor, coordinate_sender_state>;

coordinate_sender_actor::behavior_type
coordinate_sender(coordinate_sender_ptr self, agent_context_ptr context,
                  std::uint64_t seed);

} // namespace praetor::actors
