#pragma once

// Enforces the time limits of an HTTP session, which http_session.hpp defines.

#include "actors/serving/http/http_session.hpp"

namespace praetor::actors {

/// Schedules an `expire` message and cancels the previous deadline.
void set_deadline(http_session_ptr self, span delay);

/// Limits the time in which the client must read some of the queued output.
void set_write_deadline(http_session_ptr self);

/// Limits the silence of a new connection, if a timeout is configured.
void await_first_request(http_session_ptr self);

/// Cancels the deadline, if one is set. This also ends the handshake phase.
void clear_deadline(http_session_state& state);

/// Sets a deadline while progress depends on the client, and clears it
/// otherwise. A running deadline is not extended, or a client could renew it by
/// sending single bytes. `has_backlog` is the result of `has_output_backlog`.
void update_deadline(http_session_ptr self, bool has_backlog);

/// The `expire` message with this ID calls for `probe_client`.
inline constexpr std::uint64_t client_probe_id = UINT64_MAX;

/// Finds out whether a client that has sent EOF still waits for its read. Only
/// a write can show that: a closed socket responds with a reset, so the next
/// write fails, which closes the session and cancels the read.
void probe_client(http_session_ptr self);

/// Clears or renews an expired deadline if the client has completed the TLS
/// handshake or read some output. Returns false if the session must close.
bool excuse_expired_deadline(http_session_ptr self);

/// Shuts down the sending direction, and lingers once the output is written.
void drain_connection(http_session_ptr self);

} // namespace praetor::actors
