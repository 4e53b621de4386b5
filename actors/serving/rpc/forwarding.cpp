#include "actors/serving/rpc/forwarding.hpp"

#include "actors/transport/reply_parts.hpp"
#include "http/doctor/marker.hpp"
#include "http/intention_policy.hpp"
#include "http/options.hpp"
#include "http/read_action.hpp"
#include "http/replies.hpp"
#include "http/uri.hpp"
#include "protocol/base/errors.hpp"

namespace praetor::actors {
namespace {

// Those that the routes read, and what names the trace.
constexpr std::string_view forwarded_headers[] = {
    "Accept",     "Cache-Control",       "Last-Event-ID",
    trace_header, http::transfer_header, http::doctor::marker_header};
constexpr const char* token_header = "X-Consul-Token";

} // namespace

std::string token_for(const http_services& services,
                      const http::request& asked) {
  auto given = http::token_of(asked);
  return given.empty() && services.tokens ? services.tokens->now()->user
                                          : given;
}

remote_request to_remote(const http_services& services,
                         const http::request& asked) {
  remote_request made;
  made.ticket = services.next_ticket();
  made.node = services.node_context->node_name;
  made.method = asked.method_text;
  made.target = asked.target;
  // The server does not know this agent's setting.
  if (auto& node = *services.node_context;
      http::uses_discovery_max_stale(asked, node))
    made.target +=
        (asked.target.find('?') == std::string::npos ? "?" : "&") +
        ("max_stale=" + std::to_string(node.discovery_max_stale.count()) +
         "ns");
  made.policy = &asked.policy();
  constexpr std::size_t usual_headers = 7;
  made.headers.reserve(usual_headers);
  for (auto name : forwarded_headers)
    if (auto* value = asked.find_header(name))
      made.headers.push_back({std::string(name), std::string(*value)});
  if (auto token = token_for(services, asked); !token.empty())
    made.headers.push_back({token_header, std::move(token)});
  made.headers.push_back({takes_parts_header, "1"});
  if (services.has_no_state &&
      services.node_context->intentions_deny_by_default)
    made.headers.push_back({http::intention_policy_header, "deny"});
  if (services.node_context->translate_wan_addresses)
    made.headers.push_back(
        {http::lan_datacenter_header, services.node_context->datacenter});
  made.body = asked.body;
  return made;
}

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

http::request request_of(const remote_request& asked) {
  http::request request;
  request.method_text = asked.method;
  request.verb = http::method_named(asked.method);
  request.head_only = request.verb == http::method::head;
  request.target = asked.target;
  request.headers = asked.headers;
  request.body = asked.body;
  request.body_length = asked.body.size();
  return request;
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
