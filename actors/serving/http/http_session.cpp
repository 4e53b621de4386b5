// An HTTP session feeds bytes to its connection and executes the actions that
// the router returns. Every resource that a client can occupy is limited: the
// size of a request, the queued output, the requests in progress (one) and
// time.

#include "actors/serving/http/http_session.hpp"

#include "actors/base/log_line.hpp"
#include "actors/serving/admission.hpp"
#include "actors/serving/execution.hpp"
#include "actors/serving/http/audited.hpp"
#include "actors/serving/http/compression.hpp"
#include "actors/serving/http/event_stream.hpp"
#include "actors/serving/http/log_follower.hpp"
#include "actors/serving/http/session_deadline.hpp"
#include "actors/serving/http/snapshot_stream.hpp"
#include "actors/serving/peering/requests.hpp"
#include "actors/serving/rpc/forwarding.hpp"
#include "actors/serving/secondary/acl_home.hpp"
#include "actors/serving/views/record_reads.hpp"
#include "http/options.hpp"
#include "http/routes/origins.hpp"
#include "http/routes/router.hpp"

namespace praetor::actors {
namespace {

// A session yields to other actors after this many pipelined requests.
constexpr int requests_per_message = 16;

void pump(http_session_ptr self);

void flush(http_session_ptr self) {
  auto& state = self->state;
  if (state.connection->has_output())
    state.stream->write(state.connection->take_output());
}

// -- responses ----------------------------------------------------------------

// Completes the active request, after writing its audit log entry if required.
// `matched` is false if no route matched the request.
void complete_request(http_session_ptr self, const http::rendered_ptr& response,
                      const http::read_source* source, bool matched) {
  auto& state = self->state;
  auto& active = state.active();
  if (needs_audit_entry(*state.services, active, *response)) {
    active.stage = request_stage::responding{};
    auto saved_source = source ? std::optional(*source) : std::nullopt;
    auto send = [=](const http::rendered_ptr& audited) {
      bool has_source = saved_source && audited == response;
      complete_request(self, audited, has_source ? &*saved_source : nullptr,
                       matched);
    };
    return audit_response(self, active_token(state), response, send);
  }
  end_counting(state, response.get());
  if (active.snapshot && begin_snapshot_download(self, *response, source))
    return;
  auto completed = std::move(active.request);
  if (log::is_read(log::level::debug))
    log::debug("agent.http: Request finished: method={} url={} from={}",
               completed->method_text, completed->target,
               state.stream->peer_address());
  if (active.continues_event_stream || is_stream_part(*response))
    return send_events(self, *completed, *response, source);
  state.activity.emplace<awaiting_request>();
  if (is_large(*response))
    state.stream->hold(state.usage.client(), 0, false);
  if (state.stream->is_in_process())
    respond_in_process(*state.stream, *response, source);
  else
    state.connection->respond(http::finish(
        *completed, *state.services->node_context, response, source, matched));
  state.times.end(*state.services, response->status);
}

// The interface through which request handlers reach the active request.
class session_responder final : public responder {
public:
  explicit session_responder(http_session_ptr self) : self_(self) {}

  caf::scheduled_actor* actor() const override { return self_; }
  bool is_awaited(std::uint64_t id) const override {
    auto& state = self_->state;
    if (!state.is_active(id))
      return false;
    auto& audit = state.active().audit;
    return !audit || audit->stage != audit_stage::logging_response;
  }
  model::author requester(std::uint64_t) const override {
    return {"", self_->state.services->node_context->node_name,
            client_address(self_->state)};
  }
  client_id account(std::uint64_t) const override {
    return self_->state.usage.client();
  }
  void answer(std::uint64_t, const http::rendered_ptr& response,
              const http::read_source* source) override {
    bool is_rpc_error = response->status >= 400 && involves_remote_leader();
    send_response(self_, is_rpc_error ? http::remote_error(response) : response,
                  source);
  }
  void wait(std::uint64_t id,
            std::shared_ptr<const http::read_action> query) override {
    auto& state = self_->state;
    auto& active = state.active();
    leave({this, id}, *state.services, tracing::part::wait);
    active.stage = request_stage::blocked{query};
    auto name = client_name(*active.request);
    if (!state.client || state.client->name != name)
      state.client = std::make_shared<const waiting_client>(
          waiting_client{state.services->node_context->node_name,
                         client_address(state), std::string(name)});
    self_->send(state.services->watches, at::watch::value,
                watch_request{self_, id, std::move(query), state.client});
  }
  void begin_write(std::uint64_t id) override {
    if (auto* stage = executing_stage(id))
      stage->can_redirect = false;
  }
  bool can_redirect(std::uint64_t id) const override {
    const auto* stage = executing_stage(id);
    return stage != nullptr && stage->can_redirect;
  }
  void redirect(std::uint64_t) override { redirect_to_leader(self_); }
  void go_on() override { pump(self_); }
  tracing::request_notes* notes(std::uint64_t) override {
    return self_->state.times.notes();
  }

private:
  request_stage::executing* executing_stage(std::uint64_t id) const {
    auto& state = self_->state;
    return state.is_active(id)
               ? std::get_if<request_stage::executing>(&state.active().stage)
               : nullptr;
  }
  bool involves_remote_leader() const {
    auto& state = self_->state;
    auto* executing = stage_if<request_stage::executing>(state.activity);
    auto& raft = state.services->readers->source().raft;
    return executing && executing->needs_leader &&
           raft.current_leadership()->has_remote_leader();
  }

  http_session_ptr self_;
};

// -- requests -----------------------------------------------------------------

void execute_route(http_session_ptr self, http::routed&& routed,
                   const std::string& token) {
  auto& state = self->state;
  auto& services = *state.services;
  if (routed.writes && services.may_write &&
      !services.may_write(state.stream->peer_address()))
    return send_response(self, http::error_reply(403, write_restricted));
  auto& active = state.active();
  if (!admit_active_request(state, active_handle(self), routed, token))
    return;
  auto& action = routed.what;
  // After a change, all clients with a blocking query send their next request
  // at once. They get a low priority so that they do not delay other clients.
  auto* read = std::get_if<http::read_action>(&action);
  state.stream->be_patient(read && read->options.index > 0);
  if (auto* reply = std::get_if<http::reply_action>(&action))
    return send_response(self, reply->answer, nullptr, routed.matched);
  if (auto* monitor = std::get_if<http::monitor_action>(&action))
    return stream_log(self, active_handle(self), *monitor);
  if (serve_from_view(state, active_handle(self), routed))
    return;
  if (auto* remote = std::get_if<http::forward_action>(&action))
    return forward_to_datacenter(self, *remote);
  auto& shared = services.readers->source();
  const auto node = routed.placement.node;
  bool lacks_state = services.has_no_state || defers_to_leader(node, shared);
  if (node == http::runs_on::transfer_owner)
    lacks_state = state.active().snapshot->via.has_value();
  if (lacks_state && routed.placement.needs_server())
    return forward_to_server(self, &routed);
  auto* local = std::get_if<http::agent_action>(&action);
  if (local && services.has_no_state && shared.gossip.servers_have_acls()) {
    if (node == http::runs_on::gossip_member)
      return forward_to_server(self, &routed);
    // Anti-entropy needs a registration's token even if this agent has ACLs
    // disabled.
    if (!services.access)
      local->token = http::token_of(*active.request);
  }
  if (routed.placement.needs_server())
    services.count_request(request_counter::own_rpc);
  active.stage = request_stage::executing{
      .needs_leader = routed.placement.consults_leader,
      .can_redirect =
          routed.placement.needs_server() && is_restartable(action)};
  if (has_two_acl_homes(services, *active.request))
    return execute_at_acl_home(active_handle(self), services, std::move(action),
                               std::bind_front(forward_to_datacenter, self));
  execute(active_handle(self), services, std::move(action),
          active.request->body);
}

void route_request(http_session_ptr self, const std::string& token) {
  auto& with = *self->state.services;
  auto& active = *self->state.active().request;
  begin_counting(self->state, active_handle(self), token);
  if (must_wait(self->state))
    return wait_for_turn(active_handle(self), self->state, token,
                         [=] { route_request(self, token); });
  if (auto denial = admit_body(with, active, self->state.usage.client()))
    return send_response(self, denial);
  if (with.node_context->open_loopback_port != 0)
    if (auto denial = http::refuse_rebinding(
            active, *with.node_context, self->state.stream->peer_address()))
      return send_response(self, denial);
  execute_route(self, http::dispatch(active, *with.node_context, token), token);
}

// Makes the next request the active one. Returns false if the session is busy
// or no complete request has arrived.
bool activate_next_request(http_session_ptr self) {
  auto& state = self->state;
  if (auto* stream = std::get_if<between_events>(&state.activity)) {
    if (state.services->time->now() < stream->not_before)
      return false;
    state.activity = active_request{.request = std::move(stream->next_query),
                                    .continues_event_stream = true};
    return true;
  }
  authorize_body(self);
  if (!state.is<awaiting_request>())
    return false;
  auto next = state.connection->next_shared();
  if (!next)
    return false;
  state.activity = active_request{.request = std::move(next)};
  return true;
}

void start_active_request(http_session_ptr self) {
  auto& state = self->state;
  clear_deadline(state); // each request has its own time limit
  ++state.request_id;
  auto& started = *state.active().request;
  state.times.begin(*state.services, started);
  begin_snapshot_stream(state);
  auto token = active_token(state);
  if (state.services->audit && http::is_write(started))
    audit_write(self, token, [=] { route_request(self, token); });
  else
    route_request(self, token);
}

// -- the connection -----------------------------------------------------------

// Starts the requests that have arrived, then updates the connection's phase
// and deadline. Runs after every event that may allow progress.
void pump(http_session_ptr self) {
  auto& state = self->state;
  if (prepare_snapshot_step(self))
    route_request(self, active_token(state));
  int started = 0;
  while (!state.is<active_request>() && started < requests_per_message &&
         !state.has_output_backlog() && activate_next_request(self)) {
    ++started;
    start_active_request(self);
    flush(self);
  }
  flush(self);
  charge_session(state);
  state.stream->set_reading(state.connection->wants_read());
  if (started == requests_per_message)
    return self->send(self, at::written::value); // resumes in a later turn
  bool has_backlog = state.has_output_backlog();
  bool is_input_exhausted = is_half_closed(state.phase) && !has_backlog &&
                            !state.is<authorizing_body>();
  bool must_close = is_closing(state.phase) || state.connection->closing() ||
                    is_input_exhausted;
  if (must_close && !state.is<active_request>())
    return drain_connection(self);
  update_deadline(self, has_backlog);
}

void close(http_session_ptr self) {
  auto& state = self->state;
  if (state.is<active_request>())
    cancel_active_request(self);
  if (auto* streaming = std::get_if<streaming_log>(&state.activity))
    state.services->log->unfollow(streaming->subscription);
  if (is_streaming_events(state.activity))
    end_event_stream(state);
  state.activity.emplace<awaiting_request>(); // late replies are ignored
  clear_deadline(state);
  if (state.stream)
    state.stream->close();
  state.stream = nullptr;
  self->quit();
}

// A half-closed client may still read responses. An endless stream is closed,
// because the client has more likely gone away.
void on_client_eof(http_session_ptr self) {
  auto& state = self->state;
  bool is_idle = !state.is<active_request>() && state.connection->idle() &&
                 state.stream->queued_bytes() == 0;
  if (is_idle || state.phase == connection_phase::handshake ||
      state.is<streaming_log>() || is_streaming_events(state.activity))
    return close(self);
  state.advance_phase(connection_event::client_eof);
  pump(self);
}

void on_bytes(http_session_ptr self, const received_bytes& input) {
  auto& state = self->state;
  if (input.bytes->empty())
    return on_client_eof(self);
  if (state.phase == connection_phase::handshake)
    clear_deadline(state);
  state.connection->receive(*input.bytes);
  pump(self);
}

void adopt(http_session_ptr self, const stream_handover& handover) {
  auto& state = self->state;
  state.stream = std::move(*handover.stream);
  if (state.stream->is_ready())
    return await_first_request(self);
  state.phase = connection_phase::handshake;
  set_deadline(self, state.services->handshake_max);
}

void on_deadline(http_session_ptr self, std::uint64_t id) {
  if (id == client_probe_id)
    probe_client(self);
  else if (id == self->state.deadline.id && !excuse_expired_deadline(self))
    close(self);
}

void on_watch_answer(http_session_ptr self, const watch_answer& update) {
  auto& state = self->state;
  auto* blocked = stage_if<request_stage::blocked>(state.activity);
  if (!blocked || update.number != state.request_id)
    return;
  come_back(active_handle(self), *state.services);
  if (resume_peering_read(active_handle(self), *state.services, *blocked->query,
                          *update.answer))
    return;
  auto source = source_of(*state.services, *blocked->query, *update.answer);
  send_response(self, update.answer, &source);
  delay_next_event_query(self) ? flush(self) : pump(self);
}

} // namespace

std::string client_address(const http_session_state& state) {
  return state.stream ? state.stream->peer_address() : std::string();
}

std::string active_token(http_session_state& state) {
  return state.services->access
             ? token_for(*state.services, *state.active().request)
             : std::string();
}

open_request active_handle(http_session_ptr self) {
  return {self->state.request_responder.get(), self->state.request_id};
}

void send_response(http_session_ptr self, const http::rendered_ptr& response,
                   const http::read_source* source, bool matched) {
  auto& active = self->state.active();
  if (active.snapshot && finish_snapshot_step(self, *response))
    return;
  if (!matched || !takes_long_to_compress(*active.request, *response) ||
      is_stream_part(*response))
    return complete_request(self, response, source, matched);
  drop_accepted_codings(*active.request);
  if (is_local_watch(*active.request, client_address(self->state)))
    return complete_request(self, response, source, matched);
  if (auto cached = find_compressed(*response))
    return complete_request(self, cached, source, matched);
  active.stage = request_stage::responding{};
  auto saved = source ? std::optional(*source) : std::nullopt;
  auto call = active_handle(self);
  auto send = [=](const http::rendered_ptr& packed) {
    complete_request(self, packed, saved ? &*saved : nullptr, true);
  };
  compress(call, *self->state.services->readers,
           call.client(active_token(self->state)), response,
           if_awaited<http::rendered_ptr>(call, send));
}

http_session_state::~http_session_state() {
  if (stream)
    stream->close();
}

http_session_actor::behavior_type http_session(http_session_ptr self,
                                               const http_services* services) {
  auto& state = self->state;
  state.services = services;
  state.request_responder = std::make_unique<session_responder>(self);
  state.body_responder = make_body_gate(self, [self] { pump(self); });
  state.connection =
      std::make_unique<http::connection>(services->bounds, services->date);
  return {
      [=](at::adopt, const stream_handover& stream) { adopt(self, stream); },
      [=](at::received, const received_bytes& input) { on_bytes(self, input); },
      [=](at::call, const remote_request& call) {
        auto promise = self->make_response_promise<remote_reply>();
        if (activate_in_process(self->state, call, promise))
          start_active_request(self);
        return promise;
      },
      [=](at::written) { pump(self); },
      [=](at::closed) { close(self); },
      [=](at::watch, const watch_answer& update) {
        on_watch_answer(self, update);
      },
      [=](at::expire, std::uint64_t id) { on_deadline(self, id); },
      [=](at::report, const std::string& line) { on_log_line(self, line); },
      [=](at::stop) { close(self); },
  };
}

} // namespace praetor::actors
