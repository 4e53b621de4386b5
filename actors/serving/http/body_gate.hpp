#pragma once

// Authorizes a large request body from its headers, before an HTTP session
// buffers any of it.

#include "actors/serving/http/http_session.hpp"

namespace praetor::actors {

/// The response to a write from outside `allow_write_http_from`.
inline constexpr const char* write_restricted = "Access is restricted";

/// Returns the responder for `authorizing_body`. It calls `resume` after a
/// decision that was made asynchronously.
std::unique_ptr<responder> make_body_gate(http_session_ptr self,
                                          std::function<void()> resume);

/// Accepts or rejects a large body if one is pending. The session stays in
/// `authorizing_body` while the token is being resolved.
void authorize_body(http_session_ptr self);

} // namespace praetor::actors
