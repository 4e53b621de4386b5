#include "actors/serving/http/http_session.hpp"

#include "actors/lookups/servers/server_client.hpp"
#include "actors/serving/admission.hpp"
#include "actors/serving/execution.hpp"
#include "actors/serving/rpc/forwarding.hpp"
#include "actors/transport/reply_parts.hpp"
#include "http/doctor/marker.hpp"
#include "http/intention_policy.hpp"
#include "http/options.hpp"
#include "http/read_action.hpp"

namespace praetor::actors {
namespace {

using forward_relay = request_stage::forwarded::relay;

// Those that the routes read, and what names the trace.
constexpr std::string_view forwarded_headers[] = {
    "Accept",     "Cache-Control",       "Last-Event-ID",
    trace_header, http::transfer_header, http::doctor::marker_header};
constexpr const char* token_header = "X-Consul-Token";

// Marks the active request as forwarded and returns its RPC form.
remote_request begin_forwarding(http_session_ptr self, forward_relay via) {
  auto& state = self->state;
  auto& active = state.active();
  auto rpc = to_remote(*state.services, *active.request);
  active.stage = request_stage::forwarded{rpc.ticket, via};
  if (auto address = client_address(state); !address.empty())
    rpc.headers.push_back({client_header, std::move(address)});
  leave_for_node(active_handle(self), *state.services, rpc.headers);
  return rpc;
}

// Sends `arguments` to `relay` as a `call` message.
template <class Handle, class... Ts>
void call_relay(http_session_ptr self, const Handle& relay,
                on_reply<remote_reply> handle_reply, Ts&&... arguments) {
  auto handle = active_handle(self);
  auto on_return = [self, handle, handle_reply = std::move(handle_reply)](
                       const remote_reply& reply) {
    come_back(handle, *self->state.services);
    handle_reply(reply);
  };
  request(self, relay, at::call::value, std::forward<Ts>(arguments)...)
      .then(if_awaited<remote_reply>(handle, std::move(on_return)),
            answer_failure(handle));
}

void send_remote_reply(http_session_ptr self, const remote_reply& reply) {
  auto response = from_remote(reply, *self->state.active().request);
  auto client = [self] {
    return active_handle(self).client(active_token(self->state));
  };
  send_response(self, self->state.services->readers->count(response, client),
                reply.is_read ? &reply.source : nullptr);
}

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

void redirect_to_leader(http_session_ptr self) {
  call_relay(self, self->state.services->cluster,
             std::bind_front(send_remote_reply, self),
             begin_forwarding(self, forward_relay::cluster_client));
}

void forward_to_server(http_session_ptr self, const http::routed* routed) {
  const bool is_for_other_dc = routed == nullptr;
  auto& services = *self->state.services;
  auto rpc = begin_forwarding(self, forward_relay::cluster_client);
  rpc.shows_wan_addresses =
      is_for_other_dc && services.node_context->translate_wan_addresses;
  if (serve_through_store(self->state, active_handle(self), rpc, routed))
    return;
  services.measured->count("client.rpc", services.time->now());
  auto handle_reply = [=, &services](const remote_reply& reply) {
    if (!is_for_other_dc)
      note_server_response(services, reply);
    count_failed_rpc(services, reply);
    send_remote_reply(self, reply);
  };
  call_relay(self, services.cluster, handle_reply, std::move(rpc));
}

// A client agent reaches other datacenters through a local server.
void forward_to_datacenter(http_session_ptr self,
                           const http::forward_action& action) {
  auto& services = *self->state.services;
  if (services.has_no_state)
    return forward_to_server(self, nullptr);
  if (!services.datacenters)
    return send_response(self, action.refused);
  services.count_request("rpc.cross-dc");
  auto rpc = begin_forwarding(self, forward_relay::datacenter_router);
  rpc.shows_wan_addresses = services.node_context->translate_wan_addresses;
  auto handle_reply = [self,
                       no_route = action.refused](const remote_reply& reply) {
    if (reply.failure.code == errc::not_found)
      send_response(self, no_route);
    else
      send_remote_reply(self, reply);
  };
  call_relay(self, services.datacenters, handle_reply, action.datacenter,
             std::move(rpc));
}

} // namespace praetor::actors
