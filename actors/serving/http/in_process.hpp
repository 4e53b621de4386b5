#pragma once

// The session's side of `own_api`, whose requests and responses are messages.
// Streamed responses are not supported.

#include "actors/serving/http/http_session.hpp"

namespace praetor::actors {

/// Makes `call` the active request, or rejects it and returns false.
bool activate_in_process(http_session_state& session,
                         const remote_request& call,
                         caf::response_promise caller);

void respond_in_process(io::byte_stream& stream, const http::rendered& response,
                        const http::read_source* source);

} // namespace praetor::actors
