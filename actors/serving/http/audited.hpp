#pragma once

// Writes the audit log entries of an HTTP session's active request.

#include "actors/serving/http/http_session.hpp"

namespace praetor::actors {

/// Identifies the holder of `token`, then calls `execute_write`. An enforced
/// audit log first gets an entry for the request; if that entry cannot be
/// written, the request is rejected instead.
void audit_write(http_session_ptr self, const std::string& token,
                 std::function<void()> execute_write);

/// True if `response` must pass through `audit_response` before it is sent.
bool needs_audit_entry(const http_services& services,
                       const active_request& active,
                       const http::rendered& response);

/// Logs `response` and passes it to `send`. If an enforced audit log cannot be
/// written, `send` gets an error in place of a successful response.
void audit_response(http_session_ptr self, const std::string& token,
                    const http::rendered_ptr& response,
                    std::function<void(const http::rendered_ptr&)> send);

/// Logs a write that is still executing when its client disconnects.
void audit_disconnect(const http_services& services,
                      const active_request& active);

} // namespace praetor::actors
