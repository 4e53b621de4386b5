#include "actors/runtime/api_client.hpp"

#include "actors/runtime/caf/ask.hpp"
#include "http/options.hpp"

#include <caf/actor_system.hpp>

namespace praetor::actors {
namespace {

http::api_response to_api_response(const remote_reply& reply) {
  if (reply.failure.code != errc::ok)
    return {.body = reply.failure.text};
  // The agent's own endpoints set the header themselves.
  auto index = http::parse_uint(header_of(reply, "X-Consul-Index"));
  return {reply.status, reply.body, index ? *index : reply.source.index,
          reply.headers, reply.records};
}

} // namespace

void call_api(caf::scheduled_actor* self, const api_endpoint& endpoint,
              api_request call, const api_callback& done) {
  if (!call.token.empty())
    call.headers.push_back({"X-Consul-Token", std::move(call.token)});
  remote_request rpc{call.ticket,
                     std::move(call.node),
                     std::move(call.method),
                     std::move(call.target),
                     std::move(call.headers),
                     std::move(call.body)};
  rpc.copy = call.copy;
  rpc.on_update = std::move(call.on_update);
  auto pending =
      endpoint.receiver
          ? request(self, endpoint.receiver, at::call::value, std::move(rpc))
          : request(self, endpoint.router, at::call::value, endpoint.datacenter,
                    std::move(rpc));
  pending.then(
      [done](const remote_reply& reply) { done(to_api_response(reply)); },
      [self, done, text = endpoint.unreachable_text](caf::error& cause) {
        done({.body = text ? text : self->system().render(cause)});
      });
}

} // namespace praetor::actors
