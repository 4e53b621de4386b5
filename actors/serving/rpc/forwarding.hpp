#pragma once

// Requests that another node answers in our place: what it is asked, and what
// the client hears.

#include "actors/messages/remote.hpp"
#include "http/message.hpp"

namespace praetor::actors {

http::rendered_ptr from_remote(const remote_reply& given,
                               const http::request& asked);

/// The caller completes the result with `http::read_target`.
http::request request_of(remote_request asked);
/// The same without a copy: moves the target, the headers and the body.
http::request take_request(remote_request& asked);
/// Undoes `take_request`, for a request that goes on to another server. A body
/// that was too large must be back in `rest`.
remote_request rejoined(remote_request rest, const http::request& taken);
/// The reply without its body.
remote_reply reply_head_of(const http::rendered& what,
                           const http::read_source* source);
remote_reply error_reply_of(int status, const std::string& text);

} // namespace praetor::actors
