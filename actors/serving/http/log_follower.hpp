#pragma once

// Streams the agent's log to a client of /v1/agent/monitor.

#include "actors/serving/http/http_session.hpp"

namespace praetor::actors {

/// Turns the active request into a log stream. It requires `agent:read`, and
/// the stream is closed when the token loses that permission.
void stream_log(http_session_ptr self, const open_request& handle,
                const http::monitor_action& action);

void on_log_line(http_session_ptr self, const std::string& line);

} // namespace praetor::actors
