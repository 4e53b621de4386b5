#pragma once

// The first start of a client agent with auto_config.

#include "actors/config/config.hpp"
#include "actors/node/agent_events.hpp"
#include "actors/transport/link.hpp"

namespace praetor::actors {

using carrier_user = std::function<void(caf::actor_system&, io::carrier&)>;

/// Runs `use` with a carrier, before the node exists. `prepare` can offer
/// actors.
status with_early_carrier(const agent_config& config,
                          std::shared_ptr<const io::link_tls> tls,
                          const carrier_user& use,
                          const carrier_user& prepare = {});

/// Requests the agent's certificate and settings, and saves them in the data
/// directory. Retries until a server provides them or a signal ends the agent.
/// Call it on the main thread, before the node exists.
status fetch_auto_config(const agent_config& config, agent_events& events);

} // namespace praetor::actors
