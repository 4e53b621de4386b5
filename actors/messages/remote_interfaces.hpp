#pragma once

// Handles of the actors that execute other nodes' requests and forward ours to
// other datacenters. The same rules hold here as in interfaces.hpp.

#include "actors/messages/interfaces.hpp"

namespace praetor::actors {

/// The name under which carriers reach a server's rpc_server.
inline constexpr auto rpc_server_name = caf::atom("portal");

/// Executes the requests that other nodes forward for their clients.
using rpc_server_actor = caf::typed_actor<
    caf::replies_to<at::call, remote_request>::with<remote_reply>,
    /// The client no longer waits for the request with this ticket.
    caf::reacts_to<at::unwatch, std::uint64_t>,
    caf::replies_to<at::resolve, remote_question>::with<remote_packet>,
    /// The catalog's records of the node with this name, and the ACL token.
    caf::replies_to<at::sync, std::string, std::string>::with<node_slice>,
    /// A command of anti-entropy or of remote execution.
    caf::replies_to<at::propose, proposal,
                    agent_credentials>::with<model::outcome>,
    caf::replies_to<at::execute, remote_query>::with<remote_entries>,
    /// The answer of `blocking_queries` to one of these requests.
    caf::reacts_to<at::watch, watch_answer>,
    /// To itself: check the subscriptions of agents' views.
    caf::reacts_to<at::tick>,
    /// To itself: drop the rests of long replies that nobody fetches.
    caf::reacts_to<at::expire>>;

/// A prepared query that found nothing here, for other datacenters. Local.
struct failover_question {
  model::prepared_query query; // rendered
  bool connect = false;
  int limit = 0;
};

/// Instances in another datacenter; if none has any, the last one asked. Local.
struct failover_answer {
  std::vector<model::service_entry> entries;
  std::string datacenter;
  int failovers = 0; // datacenters that were asked
};

/// Forwards requests to another datacenter; the first string is its name.
using datacenters_actor = caf::typed_actor<
    /// Has a server there execute the request. `errc::not_found`: no server of
    /// that datacenter is known.
    caf::replies_to<at::call, std::string, remote_request>::with<remote_reply>,
    /// The client no longer waits for the request with this ticket.
    caf::reacts_to<at::unwatch, std::uint64_t>,
    caf::replies_to<at::resolve, std::string,
                    remote_question>::with<remote_packet>,
    /// Asks one datacenter after the other, in the query's order.
    caf::replies_to<at::execute, failover_question>::with<failover_answer>>;

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::failover_question)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::failover_answer)
