#pragma once

#include "actors/agent/authorized.hpp"
#include "actors/agent/context.hpp"
#include "http/agent_action.hpp"

namespace praetor::actors {

/// Lists the clients with blocking queries on a key or a service at this
/// server, including the queries that client agents have forwarded.
void list_local_watchers(caf::scheduled_actor* self,
                         const agent_context_ptr& context,
                         const authorized<http::agent::list_watchers>& call,
                         const reply_callback& respond);

} // namespace praetor::actors
