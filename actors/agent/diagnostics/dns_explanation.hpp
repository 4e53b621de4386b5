#pragma once

// GET /v1/agent/dns: which ACL token this agent's DNS interface uses, and how
// its responder answers a name.

#include "actors/agent/authorized.hpp"
#include "actors/agent/context.hpp"
#include "http/agent_action.hpp"

namespace praetor::actors {

/// `respond` may be called on the loop of the DNS responder.
void explain_dns(caf::scheduled_actor* self, const agent_context_ptr& context,
                 const authorized<http::agent::explain_dns>& call,
                 const reply_callback& respond);

} // namespace praetor::actors
