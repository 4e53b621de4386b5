#pragma once

// Carries out what a route asks of this node, whoever got the request: reads
// from the state that is published here, after leave of the leader where that
// is needed, and writes by way of the leader. With access control on, nothing
// is done before the token's rights are known.

#include "actors/serving/open_request.hpp"
#include "actors/serving/serving.hpp"
#include "http/routes/placement.hpp"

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
void execute(const open_request& to, const serving_parts& with,
             http::cluster_action&& action);
void execute(const open_request& to, const serving_parts& with,
             http::clients_action&& action);
/// Asks the agent, or the servers where only they know.
void execute(const open_request& to, const serving_parts& with,
             http::agent_action&& asked);
/// `body` is the archive that is restored, or a chunk of it.
void execute(const open_request& to, const serving_parts& with,
             http::snapshot_action&& asked, std::string body);

/// Any of them. `body` is that of the request.
void execute(const open_request& to, const serving_parts& with,
             http::action&& what, std::string& body);

/// Whether the action's response comes from the replicated state.
bool reads_state(const http::action& action);

/// Whether another server can begin the action again, until `begin_write`.
bool is_restartable(const http::action& action);

/// Whether this server lags, or is a follower and the request needs the leader.
bool defers_to_leader(http::runs_on node, const shared_state& source);

/// Calls `act` when this node knows what the token allows. One that seems not
/// to be there may only be new: then the state is made as new as the leader's.
void when_known(const open_request& to, const serving_parts& with,
                const std::string& token, std::function<void()> act);

/// Whether this server has been without a leader for longer than an election
/// takes. Requests that need no leader then stop waiting for one.
bool has_lost_quorum(const serving_parts& with);

} // namespace praetor::actors
