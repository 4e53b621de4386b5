#pragma once

// What clients may ask of an agent and of the servers' own business. Each
// request is named here, so that a new one has to be thought of.

#include "http/agent_action.hpp"
#include "protocol/model/acl/authorizer.hpp"
#include "protocol/model/local_state.hpp"

namespace praetor::actors {

/// Refused in Consul's words. `local` is what the agent has; null where the
/// request has nothing to do with it.
status may_command(const model::authorizer& who,
                   const http::agent::request& asked, const std::string& node,
                   const model::local_state* local);

/// The answer that refuses so.
http::rendered_ptr refuse_command(const error& why);

/// That answer of an agent that has `local`; null: it may be.
http::rendered_ptr refuse(const model::authorizer& who,
                          const http::agent::request& asked,
                          const model::local_state& local);

/// The error for a "service" or "check" that is not registered with this agent.
/// Clients match on Consul's wording.
error unknown_local_id(const std::string& kind, const std::string& id);

} // namespace praetor::actors
