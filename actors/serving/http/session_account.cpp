#include "actors/serving/http/http_session.hpp"

#include "actors/base/client_memory.hpp"
#include "actors/runtime/client_turns.hpp"
#include "actors/serving/execution.hpp"
#include "actors/serving/http/audited.hpp"
#include "actors/serving/http/snapshot_stream.hpp"
#include "actors/serving/rpc/forwarding.hpp"

namespace praetor::actors {

/// A timer's message that only holds the lease. Its receiver has ended.
struct abandoned_request {
  quota_lease window_place;
};

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::abandoned_request)

namespace praetor::actors {
namespace {

constexpr span abandoned_request_time = std::chrono::milliseconds(500);

// The charge of an idle connection includes this, so that ordinary requests do
// not take the ledger's lock.
constexpr std::size_t ordinary_request_bytes = 4096;

// Returns 0 unless the request is large.
std::size_t window_bytes(const http::request& request) {
  constexpr std::size_t body_bytes_max = 8U << 10;
  constexpr std::size_t target_bytes_max = 32U << 10;
  const bool is_large = request.body.size() > body_bytes_max ||
                        request.target.size() > target_bytes_max;
  if (!is_large)
    return 0;
  // Each few bytes of such a body can become a record that must be applied.
  const std::size_t factor =
      request.policy().body == http::body_class::json ? 4 : 1;
  return (factor * request.body.size()) + request.target.size();
}

// The owner of input that has not become a request yet.
client_id client_of_input(const http_session_state& session) {
  const auto& services = *session.services;
  if (const auto* head = session.connection->arriving(); head && services.usage)
    if (auto verified = verified_client(services, token_for(services, *head)))
      return *verified;
  return client_at(session.stream->peer_address(),
                   services.node_context->node_name);
}

} // namespace

void charge_session(http_session_state& session) {
  if (session.request_id > 0)
    session.stream->set_idle(session.is<awaiting_request>() &&
                             session.connection->idle() &&
                             !session.has_output_backlog());
  auto bytes = session.connection->input_bytes();
  const http::request* request = nullptr;
  if (const auto* active = std::get_if<active_request>(&session.activity))
    request = active->request.get();
  else if (const auto* stream = std::get_if<between_events>(&session.activity))
    request = stream->next_query.get();
  if (request) // its action or its forwarded form repeats the head
    bytes += (2 * http::head_bytes(*request)) + request->body.capacity();
  const bool is_ordinary = bytes <= ordinary_request_bytes;
  if (!std::exchange(session.has_charged_input, !is_ordinary) && is_ordinary &&
      session.request_id > 1)
    return;
  const bool is_arriving = !request &&
                           (!is_ordinary || session.request_id == 0) &&
                           session.stream->queued_bytes() == 0;
  session.stream->hold(is_arriving ? client_of_input(session)
                                   : session.usage.client(),
                       is_ordinary ? 0 : bytes, is_arriving && !is_ordinary);
}

void identify_connection(http_session_state& session, const open_request& call,
                         const std::string& token) {
  const auto& services = *session.services;
  if (!services.has_no_state || token.empty() ||
      !client_memory().has_many_connections())
    return;
  // Another connection may have resolved the token since this one was charged.
  session.has_charged_input = true;
  if (session.usage.client() == client_of(token, {}) ||
      !services.access->must_ask(token))
    return;
  when_known(call, services, token, [&session, call, token] {
    session.usage.identify(call, *session.services, token);
    session.has_charged_input =
        true; // makes `charge_session` update the charge
  });
}

// A snapshot in transfer and the callers of `own_api` have their own pace.
bool must_wait(http_session_state& session) {
  const auto& active = session.active();
  const bool is_transfer = active.snapshot && (active.snapshot->offset > 0 ||
                                               !active.snapshot->id.empty());
  return (io::is_contended() || window_bytes(*active.request) > 0) &&
         !active.has_turn && !is_transfer && !session.stream->is_in_process();
}

void wait_for_turn(const open_request& call, http_session_state& session,
                   const std::string& token,
                   const std::function<void()>& resume) {
  const auto& services = *session.services;
  // A client agent forwards tokens without resolving them, so all programs of
  // its host would remain one client.
  if (services.access && services.access->must_ask(token))
    when_known(call, services, token, [] {});
  const auto client = session.usage.client();
  auto run = std::bind_front(if_awaited<bool>(call,
                                              [&session, resume](bool) {
                                                session.active().has_turn =
                                                    true;
                                                resume();
                                              }),
                             true);
  auto wake = io::make_continuation(call.actor(), run);
  auto queue = [=] { io::queue_turn(client, wake); };
  client_window::ticket ticket;
  if (auto bytes = window_bytes(*session.active().request))
    ticket = services.large_requests.enter(client, bytes, queue);
  session.active().window_place = std::move(ticket.lease);
  if (!ticket.must_wait)
    queue();
}

void cancel_active_request(http_session_ptr self) {
  auto& state = self->state;
  auto& services = *state.services;
  if (stage_if<request_stage::blocked>(state.activity))
    self->send(services.watches, at::unwatch::value, watcher_actor{self},
               state.request_id);
  if (auto* forwarded = stage_if<request_stage::forwarded>(state.activity)) {
    using relay = request_stage::forwarded::relay;
    if (forwarded->via == relay::datacenter_router)
      self->send(services.datacenters, at::unwatch::value, forwarded->ticket);
    else if (forwarded->via == relay::agent_cache)
      cancel_view_request(services, forwarded->ticket);
    else
      self->send(services.cluster, at::unwatch::value, forwarded->ticket);
  }
  // A write goes on without its client, which must not start more meanwhile.
  if (auto& active = state.active(); active.window_place && active.has_turn)
    services.time->remind(self, abandoned_request_time,
                          abandoned_request{active.window_place});
  end_counting(state, nullptr);
  cancel_snapshot_stream(self);
  audit_disconnect(services, state.active());
  state.times.abandon(services);
}

} // namespace praetor::actors
