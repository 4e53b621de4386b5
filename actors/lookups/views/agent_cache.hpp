#pragma once

// The agent's views. Any thread reads cache hits directly; everything else is a
// message to the actor, which sends the fetches and holds the waiting clients.

#include "actors/lookups/views/view_table.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/serving/serving.hpp"

namespace praetor::actors {

/// Requests that may wait for views at once.
inline constexpr std::size_t view_clients_max = 200'000;

using agent_cache_actor = caf::typed_actor<
    /// Responds when the view has a result for the query.
    caf::replies_to<at::read, view_query>::with<view_result>,
    /// The client no longer waits for the query with this ticket.
    caf::reacts_to<at::unwatch, std::uint64_t>, caf::reacts_to<at::tick>,
    /// Sends the queued subscriptions.
    caf::reacts_to<at::flush>>;

struct locked_views;

class agent_cache {
public:
  /// Spawns the actor on `loop`. A client agent fetches through `with.cluster`.
  /// A server has views only of other datacenters, through `with.datacenters`.
  agent_cache(caf::actor_system& system, io::loop* loop,
              const serving_parts& with, view_settings settings,
              std::uint64_t seed);

  /// Returns a cache hit, or nothing. Any thread.
  std::optional<view_result> find(const view_query& query, instant now) const;
  const agent_cache_actor& actor() const { return actor_; }

private:
  std::shared_ptr<locked_views> views_;
  agent_cache_actor actor_;
};

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::view_query)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::view_result)
