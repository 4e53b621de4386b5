#pragma once

// Serves the endpoints that examine this agent as its clients see it:
// /v1/agent/doctor reads the HTTP API, and /v1/agent/dns queries the responder.

#include "actors/agent/authorized.hpp"
#include "actors/agent/context.hpp"
#include "http/agent_action.hpp"

namespace praetor::actors {

using troubleshooter_actor = caf::typed_actor<
    serves<http::agent::doctor>, serves<http::agent::explain_dns>,
    /// The response to the DNS lookup with this number.
    caf::reacts_to<at::report, std::uint64_t, http::rendered_ptr>>;

troubleshooter_actor spawn_troubleshooter(caf::actor_system& system,
                                          const agent_context_ptr& context);

} // namespace praetor::actors
