#pragma once

// Operator commands are requests from a server to the agents of other nodes.
// Client agents accept no connections, so the server stores the command and
// gossips only its ID. The target agent fetches the command over its own
// connection, only ever from a server of its datacenter, and reports the result
// the same way. The server has checked the ACLs, so no token is sent along.
//
// This file is the server's side, and `execution.hpp` is the target's side.

#include "actors/agent/authorized.hpp"
#include "actors/agent/context.hpp"
#include "http/agent_action.hpp"

namespace praetor::actors {

/// The name of the user event that announces a command. It is never listed.
inline constexpr const char* command_event_name = "_order";
/// Matches no node name, so agents without operator commands ignore the event.
inline constexpr const char* command_node_filter = "^$";
/// Names the node at which the operator issued the command.
inline constexpr const char* command_origin_header = "X-Consul-Node";
/// Gossip reaches ten thousand members within this time.
inline constexpr span command_timeout = std::chrono::seconds(5);
/// Limits the commands at one server, because each is broadcast to all members.
inline constexpr std::size_t pending_commands_max = 64;

inline bool is_command_announcement(const model::user_event& event) {
  return event.name == command_event_name &&
         event.node_filter == command_node_filter;
}

/// The progress of a command on one target node.
struct command_result {
  bool is_fetched = false;
  int status = 0; // HTTP status; 0 until the node reports
  std::string body;
};
using command_results = std::map<std::string, command_result>; // by node name

struct pending_command {
  std::string target; // the path and query that the nodes execute
  model::author author;
  command_results results;
  std::size_t unreported = 0; // nodes whose result is missing
  /// Called once, when all nodes have reported or the command has timed out.
  std::function<void(const command_results&)> on_complete;
  client_id client{};
  quota_lease lease;
};

using operator_commands_actor = caf::typed_actor<
    /// Issues a command to one node.
    serves<http::agent::order>,
    /// Collects the proxy lists of all nodes that have proxies.
    serves<http::agent::list_proxies>,
    /// A target node fetches a command or reports its result.
    serves<http::agent::order_step>,
    /// Executes the announced command if it targets this node.
    caf::reacts_to<at::announce, model::user_event>,
    /// Timer: the command with this ID has timed out.
    caf::reacts_to<at::expire, std::string>>;

struct operator_commands_state {
  operator_commands_state() = default;
  static inline const char* name = "operator_commands";

  agent_context_ptr context;
  agent_actor agent; // executes the commands that target this node
  std::map<std::string, pending_command> pending; // by ID
  fair_quota quota{pending_commands_max};
};

using operator_commands_ptr =
    io::pinned_ptr<operator_commands_actor, operator_commands_state>;

operator_commands_actor::behavior_type
operator_commands(operator_commands_ptr self, agent_context_ptr context,
                  agent_actor agent);

} // namespace praetor::actors
