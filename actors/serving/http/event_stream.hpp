#pragma once

// Server-sent events. The session runs one blocking query after another and
// appends each result to a single chunked response.

#include "actors/serving/http/http_session.hpp"
#include "http/records/encode_change.hpp"

namespace praetor::actors {

/// True for server-sent events, and for a summary of the metrics stream.
bool is_stream_part(const http::rendered& response);

/// Sends `response`, the result of the active request `query`, and prepares the
/// next query. An error response closes the stream; SSE clients reconnect.
void send_events(http_session_ptr self, const http::request& query,
                 const http::rendered& response,
                 const http::read_source* source);

/// With many subscribers, delays the next query until all of them have the
/// current event. Returns true if it scheduled the session to resume later.
bool delay_next_event_query(http_session_ptr self);

/// Ends the session's event stream, which must be open.
void end_event_stream(http_session_state& state);

} // namespace praetor::actors
