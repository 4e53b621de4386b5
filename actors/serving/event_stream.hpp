#pragma once

// Sends a client one answer after the other, as server-sent events.

#include "actors/serving/http_session.hpp"
#include "http/records/encode_change.hpp"

namespace praetor::actors {

/// Takes the answer to one round and prepares the next. An answer that is none
/// ends the stream: the client comes back by itself.
void send_events(http_session_ptr self, const http::request& asked,
                 const http::rendered& what, const http::read_source* source);

/// In a crowd, a session that was told asks for more only when the others have
/// been told as well. True if it is reminded then.
bool rests_between_rounds(http_session_ptr self);

/// The session follows no more, if it did.
void end_events(http_session_state& state);

} // namespace praetor::actors
