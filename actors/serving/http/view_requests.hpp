#pragma once

// The HTTP requests that the agent's views serve instead of a server.

#include "actors/serving/http/http_session.hpp"
#include "http/routes/router.hpp"

namespace praetor::actors {

/// Returns false if the active request must be forwarded as it is.
bool serve_from_view(http_session_state& session, const open_request& call,
                     const http::routed& routed);

/// Withdraws the request of a disconnected client.
void cancel_view_request(const http_services& services, std::uint64_t ticket);

} // namespace praetor::actors
