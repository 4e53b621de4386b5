#pragma once

// Requests from a server to the agents of other nodes. Client agents accept no
// connections, so the server keeps the order and gossips only its id. The agent
// fetches it over its own connection, from none but a server of its datacenter,
// and tells the outcome the same way. The server has checked the rights; no
// token travels.

#include "actors/agent/agent.hpp"

namespace praetor::actors {

/// The event that announces an order. Users are never shown it.
inline constexpr const char* order_event = "_order";
/// Gossip reaches ten thousand members in less.
inline constexpr span order_time_max = std::chrono::seconds(5);
/// Orders that wait at one server: each is a rumour for all members.
inline constexpr std::size_t open_orders_max = 64;

struct order_outcome {
  bool is_fetched = false;
  int status = 0; // of HTTP; 0: none yet
  std::string body;
};
using order_outcomes = std::map<std::string, order_outcome>; // by node

struct open_order {
  std::string target; // path and query
  model::author by;
  order_outcomes outcomes;
  std::size_t pending = 0;
  std::uint64_t ticket = 0; // of its deadline
  std::function<http::rendered_ptr(const order_outcomes&)> render;
  agent_reply promise;
};

/// Answers when all nodes in `outcomes` have, or the time is over.
agent_reply announce_order(agent_ptr self, open_order what);
agent_reply give_order(agent_ptr self, const http::agent::order& asked);
http::rendered_ptr take_step(agent_ptr self,
                             const http::agent::order_step& step);
/// False when no order has that ticket.
bool end_order_wait(agent_ptr self, std::uint64_t ticket);

/// Fetches the order and carries it out, if it is for this node.
void on_order_event(agent_ptr self, const model::user_event& event);

} // namespace praetor::actors
