#pragma once

// Requests that another node answers in our place: what it is asked, and what
// the client hears.

#include "actors/messages/remote.hpp"
#include "http/message.hpp"

namespace praetor::actors {

http::rendered_ptr from_remote(const remote_reply& given,
                               const http::request& asked);

/// The caller completes the result with `http::read_target`.
http::request request_of(const remote_request& asked);
/// The reply without its body.
remote_reply reply_head_of(const http::rendered& what,
                           const http::read_source* source);
remote_reply error_reply_of(int status, const std::string& text);

} // namespace praetor::actors
