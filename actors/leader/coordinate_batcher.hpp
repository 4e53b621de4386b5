#pragma once

#include "actors/base/clock.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/messages/shared_state.hpp"
#include "actors/runtime/loop.hpp"

namespace praetor::actors {

/// Coordinates are collected for this long after the first: as long as one
/// waits on average in Consul, whose period of 5 s does not begin with it.
inline constexpr span coordinate_period = std::chrono::milliseconds(2500);
/// The same in -dev, where a user waits for the result.
inline constexpr span coordinate_period_dev = std::chrono::milliseconds(100);

inline span coordinate_period_of(bool in_dev) {
  return in_dev ? coordinate_period_dev : coordinate_period;
}

/// Nodes whose coordinates may wait at once. All agents together send at most
/// 64 a second, so three times a period's worth fits. Further ones are dropped;
/// their nodes send new ones soon.
inline constexpr std::size_t coordinates_waiting_max = 1024;

struct coordinate_batcher_parts {
  coordinate_batcher_parts() = default;
  cluster_client_actor cluster;
  std::shared_ptr<const shared_state> readers;
  clock* time = nullptr;
  span period = coordinate_period;
};

struct coordinate_batcher_state : coordinate_batcher_parts {
  coordinate_batcher_state() = default;
  static inline const char* name = "coordinate_batcher";

  /// The newest coordinate of each node and segment.
  std::map<std::pair<std::string, std::string>, model::coordinate> waiting;
  std::size_t dropped = 0;
};

using coordinate_batcher_ptr =
    io::pinned_ptr<coordinate_batcher_actor, coordinate_batcher_state>;

/// Collects the coordinates that nodes report and proposes them in batches, so
/// that the log gets one entry per period instead of one per node.
coordinate_batcher_actor::behavior_type
coordinate_batcher(coordinate_batcher_ptr self,
                   std::shared_ptr<coordinate_batcher_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::coordinate_batcher_parts>)
