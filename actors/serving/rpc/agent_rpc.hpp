#pragma once

// The requests that other nodes send to a server on their own behalf. Each is
// authorized here by its token, with the rules of the HTTP API.

#include "actors/serving/rpc/rpc_server.hpp"

namespace praetor::actors {

/// Proposes a command of anti-entropy or of remote execution.
caf::typed_response_promise<model::outcome>
propose_for_agent(rpc_server_ptr self, const proposal& command,
                  const agent_credentials& credentials);

/// The catalog's records of one node, as far as the token may read them.
caf::typed_response_promise<node_slice>
read_for_agent(rpc_server_ptr self, const std::string& node,
               const std::string& token);

/// Executes a prepared query that has failed over from another datacenter.
caf::typed_response_promise<remote_entries>
execute_for_datacenter(rpc_server_ptr self, const remote_query& query);

/// On a client agent: publishes a state that has only the records of its node.
error publish_slice(published_state& into, const node_slice& given);

/// An agent withdraws its command with `at::unwatch` and this ticket.
std::uint64_t ticket_of(const proposal& command);
/// Whether to return the write to the agent that withdraws it. If that may
/// change, the withdrawal arrives again later.
bool accepts_withdrawal(rpc_server_ptr self,
                        const rpc_server_state::call& write);

} // namespace praetor::actors
