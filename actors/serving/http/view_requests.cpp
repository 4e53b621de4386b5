#include "actors/serving/http/http_session.hpp"

#include "actors/lookups/store/store_fetch.hpp"
#include "actors/lookups/views/agent_cache.hpp"
#include "actors/serving/execution.hpp"
#include "actors/serving/http/compression.hpp"
#include "actors/serving/rpc/forwarding.hpp"
#include "actors/serving/views/record_reads.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "actors/serving/views/view_stamp.hpp"
#include "http/options.hpp"

#include <caf/send.hpp>

namespace praetor::actors {
namespace {

// Of the agent's own clients, only `proxy_feeds` sends this header.
bool is_proxy_query(http_session_state& session) {
  return session.stream->is_in_process() &&
         session.active().request->find_header("Cache-Control");
}

void send_view_result(http_session_state& session, const open_request& call,
                      const std::string& key, const view_result& found) {
  const auto& request = *session.active().request;
  auto& response = found.content->response();
  if (request.find_header("Accept-Encoding") && response->body &&
      response->body->size() <= quick_gzip_bytes_max)
    found.content->compress();
  auto source = found.source.value_or(http::read_source{.is_cache_only = true});
  source.cache = found.cache;
  source.age = found.age;
  if (is_proxy_query(session)) {
    // A copy would read the compressed body while another loop sets it.
    auto stamped = std::make_shared<http::rendered>();
    stamped->status = response->status;
    stamped->headers = response->headers;
    stamped->body = response->body;
    stamped->records = response->records;
    stamped->headers.push_back(
        {view_protocol::rights_header, std::to_string(found.rights)});
    return call.answer(stamped, &source);
  }
  if (!response->records)
    return call.answer(response, &source);
  session.active().stage = request_stage::executing{};
  respond_with_records(call, *session.services->readers, key, response, source);
}

void send_stored(http_session_state& session, const open_request& call,
                 const view_snapshot& found) {
  const auto& services = *session.services;
  const auto& response = found.content->response();
  const auto* source = found.source ? &*found.source : nullptr;
  if (is_large(*response)) {
    auto client = [&] { return call.account(); };
    return call.answer(services.readers->count(response, client), source);
  }
  send_view_result(
      session, call,
      response->records ? "list " + to_key(response->records->identity) : "",
      {found.content, found.source,
       source ? source->cache : http::cache_use::none,
       source ? source->age : span{}});
}

bool is_anonymous(const http_services& services, const http::request& request) {
  auto token = token_for(services, request);
  return services.access && (token.empty() || token == model::anonymous_secret);
}

// Completes the request that the view sends to the servers.
void add_fetch_details(http_session_state& session, const open_request& call,
                       view_query& query) {
  auto& services = *session.services;
  auto rpc = to_remote(services, *session.active().request);
  rpc.target = fetch_target(*session.active().request, *services.node_context,
                            query.mode);
  rpc.shows_wan_addresses = !query.datacenter.empty() &&
                            services.node_context->translate_wan_addresses;
  // A view outlives this request, and serves clients with other headers.
  std::erase_if(rpc.headers, [](const http::header& header) {
    return !header.name.starts_with("X-");
  });
  if (auto address = session.stream->peer_address(); !address.empty())
    rpc.headers.push_back({client_header, std::move(address)});
  if (query.mode == view_mode::shared)
    leave_for_node(call, services, rpc.headers);
  else
    leave(call, services, tracing::part::wait);
  query.request = std::move(rpc);
  query.on_update = session.active().on_update;
}

} // namespace

bool serve_from_view(http_session_state& session, const open_request& call,
                     http::routed& routed) {
  auto& action = routed.what;
  auto& services = *session.services;
  auto& active = session.active();
  auto& received = *active.request;
  bool is_from_proxy = is_proxy_query(session);
  // A server's proxies read its lists without a view.
  if (auto* read = std::get_if<http::read_action>(&action);
      read && is_from_proxy)
    prefer_records(*read);
  if (!services.views || !(is_from_proxy || may_use_view(action)))
    return false;
  if (!std::holds_alternative<http::forward_action>(action) &&
      !(services.has_no_state && routed.placement.needs_server()))
    return false;
  auto query = view_query_of(received, action, *services.node_context,
                             token_for(services, received), is_from_proxy);
  if (!query)
    return false;
  if (auto hit = services.views->find(*query, services.time->now())) {
    services.count_request("cache.hit");
    if (services.has_no_state) // no server sees this request
      session.usage.count(services, received, routed, true);
    send_view_result(session, call, query->key, *hit);
    return true;
  }
  add_fetch_details(session, call, *query);
  // Clients that use the agent's default token are told apart by address.
  query->client = call.client(services.access && verifies_token(received)
                                  ? http::token_of(received)
                                  : "");
  if (!is_from_proxy && is_anonymous(services, received))
    query->anonymous_path =
        client_at(session.stream->peer_address() + model::fold(received.path));
  active.stage = request_stage::forwarded{
      query->request.ticket, request_stage::forwarded::relay::agent_cache};
  auto on_result = [&session, call,
                    key = query->key](const view_result& found) {
    come_back(call, *session.services);
    send_view_result(session, call, key, found);
  };
  request(call.actor(), services.views->actor(), at::read::value,
          *std::move(query))
      .then(if_awaited<view_result>(call, on_result), answer_failure(call));
  return true;
}

void count_failed_rpc(const http_services& services,
                      const remote_reply& reply) {
  if (reply.failure.code != errc::ok || reply.status >= 500)
    services.measured->count(reply.failure.cause ==
                                     error_cause::agent_rate_limit
                                 ? "client.rpc.exceeded"
                                 : "client.rpc.failed",
                             services.time->now());
}

bool serve_through_store(http_session_state& session, const open_request& call,
                         remote_request& rpc, const http::routed* routed) {
  const auto& services = *session.services;
  const auto* read =
      routed ? std::get_if<http::read_action>(&routed->what) : nullptr;
  auto kept =
      services.store
          ? store_request_of(rpc, read, services.node_context->datacenter)
          : std::nullopt;
  if (!kept)
    return false;
  auto fetch = std::make_shared<store_fetch>();
  fetch->store = services.store.get();
  fetch->time = services.time;
  fetch->servers = services.cluster;
  fetch->read.request = *std::move(kept);
  const auto now = services.time->now();
  if (auto hit = services.store->begin(fetch->read, rpc, now)) {
    come_back(call, services);
    services.count_request("cache.hit");
    if (routed) // no server sees this request
      session.usage.count(services, *session.active().request, *routed, true);
    send_stored(session, call, *hit);
    return true;
  }
  services.measured->count("client.rpc", now);
  fetch->done = [&session, call](const remote_reply& reply,
                                 const view_snapshot* found) {
    if (!call.is_awaited())
      return;
    come_back(call, *session.services);
    if (!found || !reply.facts.is_outage)
      count_failed_rpc(*session.services, reply);
    if (found)
      send_stored(session, call, *found);
    else
      call.answer(from_remote(reply, *session.active().request));
    call.go_on();
  };
  fetch_through_store(call.actor(), fetch, std::move(rpc));
  return true;
}

void cancel_view_request(const http_services& services, std::uint64_t ticket) {
  caf::anon_send(services.views->actor(), at::unwatch::value, ticket);
}

} // namespace praetor::actors
