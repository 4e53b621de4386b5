#pragma once

// Verifies the agent's own ACL tokens, which may be deleted or expire long
// before a request reveals it.

#include "actors/agent/context.hpp"
#include "protocol/doctor/agent_report.hpp"

namespace praetor::actors {

/// Completes "the token ...". Empty if DNS can work with these rights.
std::string dns_token_problem(const result<model::rights>& rights);
/// "dns", "default" or "anonymous".
std::string dns_token_source(const own_tokens& tokens);

/// Reports to the job board. Requires that ACLs are enabled.
void check_own_tokens(caf::scheduled_actor* self,
                      const agent_context_ptr& context);

/// Returns the clients whose results ACLs hide. It resolves each of their
/// tokens once in the interval, for later calls.
std::vector<health::agent_problem>
check_client_tokens(caf::scheduled_actor* self,
                    const agent_context_ptr& context, span interval);

} // namespace praetor::actors
