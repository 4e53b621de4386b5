#include "actors/serving/rpc/forwarding.hpp"

#include "actors/transport/reply_parts.hpp"
#include "http/options.hpp"
#include "http/read_action.hpp"
#include "http/replies.hpp"
#include "http/uri.hpp"
#include "protocol/base/errors.hpp"

namespace praetor::actors {

http::rendered_ptr from_remote(const remote_reply& given,
                               const http::request& asked) {
  if (const auto& failure = given.failure; failure.code != errc::ok)
    return http::error_reply(is_queue_full(failure.text) ? 503 : 500,
                             failure.text);
  auto what = std::make_shared<http::rendered>();
  what->status = given.status;
  what->content_type = given.content_type;
  what->headers = given.headers;
  if (given.body.empty() && given.content_type.empty())
    return what;
  auto body = given.body;
  // Snapshots travel as a stream, whose errors stand alone.
  if (!asked.policy().has(http::trait::snapshot))
    http::mark_remote(given.status, given.content_type, body);
  what->body = std::make_shared<const std::string>(std::move(body));
  return what;
}

http::request request_of(remote_request asked) {
  return take_request(asked);
}

http::request take_request(remote_request& asked) {
  http::request request;
  request.method_text = asked.method;
  request.verb = http::method_named(asked.method);
  request.head_only = request.verb == http::method::head;
  request.target = std::move(asked.target);
  request.headers = std::move(asked.headers);
  request.body = std::move(asked.body);
  request.body_length = request.body.size();
  return request;
}

remote_request rejoined(remote_request rest, const http::request& taken) {
  rest.target = taken.target;
  rest.headers = taken.headers;
  if (!taken.body_too_large)
    rest.body = taken.body;
  return rest;
}

remote_reply reply_head_of(const http::rendered& what,
                           const http::read_source* source) {
  remote_reply out;
  out.status = what.status;
  out.content_type = what.content_type;
  out.headers = what.headers;
  out.is_read = source != nullptr && !source->is_cache_only;
  if (source)
    out.source = *source;
  return out;
}

remote_reply error_reply_of(int status, const std::string& text) {
  const auto response = http::error_reply(status, text);
  auto reply = reply_head_of(*response, nullptr);
  reply.body = *response->body;
  return reply;
}

} // namespace praetor::actors
