#pragma once

// The sidecars that services name in their definitions.

#include "actors/agent/agent.hpp"
#include "actors/config/runnable.hpp"

namespace praetor::actors {

/// The whole sidecar of that service, with a port of its own.
result<std::optional<model::service_definition>>
sidecar_of(const agent_state& state, const model::service_definition& owner);

/// The id of the sidecar that came with that service; empty: none.
std::string registered_sidecar(const model::local_state& local,
                               const std::string& service);

} // namespace praetor::actors
