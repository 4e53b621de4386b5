#pragma once

// /v1/operator/node/: orders for the agent of any node.

#include "http/agent_action.hpp"

namespace praetor::http::routes {

/// Where an agent fetches an order by its id, and tells the outcome.
inline constexpr const char* order_path = "/v1/internal/order/";

/// The path and query that the routes read as this order.
std::string target_of(const agent::order& what);

} // namespace praetor::http::routes
