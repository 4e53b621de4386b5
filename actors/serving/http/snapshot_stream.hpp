#pragma once

// Streams the archive of a snapshot request through an HTTP session, which
// routes the request once for each chunk (http/transfer_step.hpp). The next
// step waits for the client, so the session holds only a few chunks.

#include "actors/serving/http/http_session.hpp"

namespace praetor::actors {

/// Makes the active request the first step of a transfer, if it needs one.
void begin_snapshot_stream(http_session_state& state);

/// Returns true if the active request has become the next step of its transfer
/// and must be routed again.
bool prepare_snapshot_step(http_session_ptr self);

/// Handles the response to a step. Returns false if it is the response for the
/// client, or the beginning of it.
bool finish_snapshot_step(http_session_ptr self,
                          const http::rendered& response);

/// Sends the first chunk of a download that has more. Returns false for any
/// other response.
bool begin_snapshot_download(http_session_ptr self,
                             const http::rendered& response,
                             const http::read_source* source);

/// Whether the active request waits for the client to send more of an archive.
bool awaits_snapshot_chunk(const http_session_state& state);

/// Makes the server release the transfer of the active request.
void cancel_snapshot_stream(http_session_ptr self);

} // namespace praetor::actors
