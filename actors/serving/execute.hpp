#pragma once

// Carries out what a route asks of this node, whoever got the request: reads
// from the state that is published here, after leave of the leader where that
// is needed, and writes by way of the leader. With access control on, nothing
// is done before the token's rights are known.

#include "actors/serving/open_request.hpp"
#include "actors/serving/serving.hpp"

namespace praetor::actors {

void execute(const open_request& to, const serving_parts& with,
             http::read_action&& asked);
void execute(const open_request& to, const serving_parts& with,
             http::query_action&& asked);
void execute(const open_request& to, const serving_parts& with,
             http::transaction_read&& asked);
void execute(const open_request& to, const serving_parts& with,
             http::write_action&& asked);
void execute(const open_request& to, const serving_parts& with,
             http::acl_action&& asked);
void execute(const open_request& to, const serving_parts& with,
             http::key_restore_action&& asked);
void execute(const open_request& to, const serving_parts& with,
             http::migration_action&& asked);
/// Asks the agent, or the servers where only they know.
void execute(const open_request& to, const serving_parts& with,
             http::agent_action&& asked);
/// `body` is the archive that is restored, or a chunk of it.
void execute(const open_request& to, const serving_parts& with,
             http::snapshot_action&& asked, std::string body);

/// Any of them. `body` is that of the request.
void execute(const open_request& to, const serving_parts& with,
             http::action&& what, std::string& body);

/// Whether a node without a state must have a server carry it out.
bool needs_server(const http::action& what);
bool needs_server(const http::agent::request& asked);
/// Whether an agent could execute it by gossip alone. Servers that enforce ACLs
/// have client agents forward it instead.
bool acts_by_gossip(const http::agent::request& request);
/// Whether a server does it for the clients of other nodes, too.
bool is_for_others(const http::action& what);
bool is_for_others(const http::agent::request& asked);
/// Whether Consul's servers would ask the leader. Only an error shows it.
bool is_for_leader(const http::action& what);
/// Whether it is a later step of a snapshot transfer. Only the server of the
/// first step can execute it.
bool continues_transfer(const http::action& action);
/// Whether the leader alone can tell, and another server leads.
bool is_known_elsewhere(const http::action& what, const shared_state& source);

/// Calls `act` when this node knows what the token allows. One that seems not
/// to be there may only be new: then the state is made as new as the leader's.
void when_known(const open_request& to, const serving_parts& with,
                const std::string& token, std::function<void()> act);

} // namespace praetor::actors
