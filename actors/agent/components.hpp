#pragma once

// The actors that the agent spawns for everything but its own services and
// checks, and the routing of API requests to them.

#include "actors/agent/diagnostics/diagnostics.hpp"
#include "actors/agent/diagnostics/troubleshooter.hpp"
#include "actors/agent/events/user_events.hpp"
#include "actors/agent/external/dispatcher.hpp"
#include "actors/agent/external/runner.hpp"
#include "actors/agent/membership/coordinate_sender.hpp"
#include "actors/agent/mesh/connect_ca.hpp"
#include "actors/agent/operator/commands.hpp"

namespace praetor::actors {

class agent_components {
public:
  agent_components() = default;
  /// Spawns the components on the agent's loop. They are linked to `agent`, so
  /// they exit when it does.
  agent_components(caf::scheduled_actor* agent, agent_context_ptr context,
                   std::uint64_t seed);

  /// Hands an action that has passed the ACL check to the component that serves
  /// it. Returns nothing for the actions that the agent serves itself.
  std::optional<agent_reply> route(const http::agent_action& action);

  /// Notifies the components whether the cluster has a known leader.
  void on_leader(bool has_leader) const;
  void stop_probes() const;

private:
  struct router;

  caf::scheduled_actor* agent_ = nullptr;
  agent_context_ptr context_;
  prng rng_{1};
  connect_ca_actor connect_ca_;
  coordinate_sender_actor coordinate_sender_;
  operator_commands_actor operator_commands_;
  user_events_actor user_events_;
  diagnostics_actor diagnostics_;
  troubleshooter_actor troubleshooter_;
  external_dispatcher_actor external_dispatcher_; // null on client agents
  external_runner_actor external_runner_;         // null unless enabled
};

} // namespace praetor::actors
