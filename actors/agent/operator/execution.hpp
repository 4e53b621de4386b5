#pragma once

// The target node's side of an operator command; see commands.hpp.

#include "actors/agent/context.hpp"

namespace praetor::actors {

/// If the announced command targets this node, fetches it from the server, has
/// `agent` execute it and reports the result to the server.
void execute_announced_command(caf::scheduled_actor* self,
                               const agent_context_ptr& context,
                               const agent_actor& agent,
                               const model::user_event& announcement);

} // namespace praetor::actors
