#pragma once

// Fires user events into the LAN pool and buffers the events that target this
// node. Events that announce a `praetor exec` job or an operator command are
// executed instead of buffered.

#include "actors/agent/authorized.hpp"
#include "actors/agent/context.hpp"
#include "actors/agent/operator/commands.hpp"

namespace praetor::actors {

/// Limits the blocking queries on the event list. It is far above the number of
/// watches on one machine.
inline constexpr std::size_t event_queries_max = 16'384;

using user_events_actor = caf::typed_actor<
    serves<http::agent::fire_event>, serves<http::agent::list_events>,
    /// From the LAN prober, which also delivers this node's own events.
    caf::reacts_to<at::report, pool_event>,
    /// Returns the Lamport time that follows the newest buffered event.
    caf::replies_to<at::event_time>::with<std::uint64_t>,
    /// Timer: the blocking query with this ID has timed out.
    caf::reacts_to<at::expire, std::uint64_t>>;

struct user_events_state {
  user_events_state() = default;
  static inline const char* name = "user_events";

  struct blocked_query {
    authorized<http::agent::list_events> call;
    reply_callback respond;
    timer_id timeout;
    quota_lease lease;
  };

  agent_context_ptr context;
  agent_actor agent; // matches event filters against its services
  operator_commands_actor commands;
  model::event_buffer events;
  std::map<std::uint64_t, blocked_query> queries; // by ID
  fair_quota query_quota{event_queries_max};
  std::uint64_t next_query_id = 1;
};

using user_events_ptr = io::pinned_ptr<user_events_actor, user_events_state>;

user_events_actor::behavior_type user_events(user_events_ptr self,
                                             agent_context_ptr context,
                                             agent_actor agent,
                                             operator_commands_actor commands);

} // namespace praetor::actors
