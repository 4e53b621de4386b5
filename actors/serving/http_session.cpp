// An HTTP session feeds bytes to its connection and carries out what the
// routes ask. Everything that a stranger can make it hold has a limit: bytes
// of a request, unread answers, one open request, time.

#include "actors/serving/http_session.hpp"

#include "actors/acl/agent_access.hpp"
#include "actors/base/log_line.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/audited.hpp"
#include "actors/serving/body_gate.hpp"
#include "actors/serving/http/compression.hpp"
#include "actors/serving/event_stream.hpp"
#include "actors/serving/execution.hpp"
#include "actors/serving/rpc/forwarding.hpp"
#include "actors/serving/log_follower.hpp"
#include "http/options.hpp"
#include "http/routes/router.hpp"

namespace praetor::actors {
namespace {

// The most pipelined requests that are answered before others have a turn.
constexpr int requests_per_message = 16;

void pump(http_session_ptr self);
void close(http_session_ptr self);

void flush(http_session_ptr self) {
  auto& state = self->state;
  if (state.connection->has_output())
    state.stream->write(state.connection->take_output());
}

// Arms the one deadline of the session; the one before it is void.
void guard(http_session_ptr self, span delay) {
  auto& state = self->state;
  state.services->time->cancel(state.guard_timer);
  state.unread = state.stream->queued_bytes();
  state.guard_timer = state.services->time->remind(
      self, delay, at::expire::value, ++state.guard);
}

void unguard(http_session_state& state) {
  if (state.guard_timer.generation == 0)
    return;
  state.services->time->cancel(state.guard_timer);
  state.guard_timer = {};
  state.shaking_hands = false;
  ++state.guard;
}

// That of the open request; without access control, nobody asks for it.
std::string open_token(const http_session_state& state) {
  return state.services->access ? token_for(*state.services, *state.open)
                                : std::string();
}

void answer_now(http_session_ptr self, const http::rendered_ptr& what,
                const http::read_source* source, bool matched) {
  auto& state = self->state;
  PRAETOR_ASSERT(state.open);
  if (awaits_line(state, *what)) {
    state.watching = false;
    auto from = source ? std::optional(*source) : std::nullopt;
    return answer_audited(
        self, open_token(state), what, [=](const http::rendered_ptr& told) {
          answer_now(self, told, from && told == what ? &*from : nullptr,
                     matched);
        });
  }
  auto asked = std::exchange(state.open, nullptr);
  state.asked = nullptr;
  state.note = nullptr;
  state.watching = false;
  if (log::is_read(log::level::debug))
    log::debug("agent.http: Request finished: method={} url={} from={}",
               asked->method_text, asked->target, state.stream->peer_address());
  if (state.following || what->content_type == http::event_stream)
    return send_events(self, *asked, *what, source);
  state.connection->respond(http::finish(*asked, *state.services->node_context,
                                         what, source, matched));
  state.times.end(*state.services, what->status);
}

std::string client_address(const http_session_state& state) {
  return state.stream ? state.stream->peer_address() : std::string();
}

void answer(http_session_ptr self, const http::rendered_ptr& what,
            const http::read_source* source = nullptr, bool matched = true) {
  auto& state = self->state;
  PRAETOR_ASSERT(state.open);
  if (!matched || !takes_long_to_compress(*state.open, *what))
    return answer_now(self, what, source, matched);
  drop_accepted_codings(*state.open);
  if (auto known = find_compressed(*what))
    return answer_now(self, known, source, matched);
  state.watching = false;
  auto from = source ? std::optional(*source) : std::nullopt;
  compress(self, what, [=, number = state.number](const auto& made) {
    if (self->state.number != number || !self->state.open)
      return; // the client has left
    answer_now(self, made, from ? &*from : nullptr, matched);
    pump(self);
  });
}

class session_responder final : public responder {
public:
  explicit session_responder(http_session_ptr self) : self_(self) {}

  caf::scheduled_actor* actor() const override { return self_; }
  bool is_awaited(std::uint64_t number) const override {
    auto& state = self_->state;
    return state.number == number && state.open &&
           !(state.note && state.note->is_answered);
  }
  model::author requester(std::uint64_t) const override {
    return {"", self_->state.services->node_context->node_name,
            client_address(self_->state)};
  }
  std::string acl_datacenter(std::uint64_t) const override {
    return std::string(self_->state.open->query_value("dc"));
  }
  void answer(std::uint64_t, const http::rendered_ptr& what,
              const http::read_source* source) override {
    bool is_told =
        what->status >= 400 && self_->state.asks_leader && is_led_elsewhere();
    actors::answer(self_, is_told ? http::remote_error(what) : what, source);
  }
  void wait(std::uint64_t number,
            std::shared_ptr<const http::read_action> asked) override {
    auto& state = self_->state;
    leave({this, number}, *state.services, tracing::part::wait);
    state.asked = std::move(asked);
    state.watching = true;
    auto name = client_name(*state.open);
    if (!state.client || state.client->name != name)
      state.client = std::make_shared<const waiting_client>(
          waiting_client{state.services->node_context->node_name,
                         client_address(state), std::string(name)});
    self_->send(state.services->watches, at::watch::value,
                watch_request{self_, number, state.asked, state.client});
  }
  void go_on() override { pump(self_); }
  tracing::request_notes* notes(std::uint64_t) override {
    return self_->state.times.notes();
  }

private:
  bool is_led_elsewhere() const {
    auto leads = self_->state.services->readers->source().who_leads();
    return leads->leader_known && !leads->is_leader;
  }

  http_session_ptr self_;
};

open_request now_open(http_session_ptr self) {
  return {self->state.answers.get(), self->state.number};
}

void answer_remote(http_session_ptr self, const remote_reply& given) {
  auto made = from_remote(given, *self->state.open);
  answer(self, self->state.services->readers->count(made),
         given.is_read ? &given.source : nullptr);
}

remote_request to_remote(http_session_ptr self) {
  auto& state = self->state;
  auto asked = actors::to_remote(*state.services, *state.open);
  state.forwarded = asked.ticket;
  state.is_remote = false;
  if (auto client = client_address(state); !client.empty())
    asked.headers.push_back({client_header, std::move(client)});
  leave_for_node(now_open(self), *state.services, asked.headers);
  return asked;
}

// Sends the open request to another node, by `by` and the words before it.
template <class Handle, class... Ts>
void forward_to(http_session_ptr self, const Handle& by, remote_request asked,
                on_reply<remote_reply> done, Ts&&... where) {
  auto to = now_open(self);
  auto answered = [=](const remote_reply& given) {
    come_back(to, *self->state.services);
    self->state.forwarded = 0;
    done(given);
  };
  request(self, by, at::call::value, std::forward<Ts>(where)...,
          std::move(asked))
      .then(if_awaited<remote_reply>(to, answered), answer_failure(to));
}

// A server answers in our place.
void forward(http_session_ptr self, bool is_remote = false) {
  auto& services = *self->state.services;
  services.measured->count("client.rpc", services.time->now());
  auto asked = to_remote(self);
  asked.shows_wan_addresses =
      is_remote && services.node_context->translate_wan_addresses;
  forward_to(self, services.cluster, std::move(asked),
             [=](const remote_reply& given) { answer_remote(self, given); });
}

// So does one of another datacenter.
void forward(http_session_ptr self, const http::forward_action& where) {
  auto& state = self->state;
  auto& services = *state.services;
  if (services.has_no_state)
    return forward(self, true);
  if (!services.datacenters)
    return answer(self, where.refused);
  auto asked = to_remote(self);
  state.is_remote = true;
  asked.shows_wan_addresses = services.node_context->translate_wan_addresses;
  auto done = [self, refused = where.refused](const remote_reply& given) {
    if (given.failure.code == errc::not_found)
      answer(self, refused);
    else
      answer_remote(self, given);
  };
  forward_to(self, services.datacenters, std::move(asked), done,
             where.datacenter);
}

void carry_out(http_session_ptr self, http::routed&& routed) {
  auto& state = self->state;
  auto& services = *state.services;
  if (routed.writes && services.may_write &&
      !services.may_write(state.stream->peer_address()))
    return answer(self, http::error_reply(403, write_restricted));
  auto& what = routed.what;
  // Clients that wait for a change all send their next request at once.
  auto* read = std::get_if<http::read_action>(&what);
  state.stream->be_patient(read && read->options.index > 0);
  if (auto* known = std::get_if<http::reply_action>(&what))
    return answer(self, known->answer, nullptr, routed.matched);
  if (auto* asked = std::get_if<http::monitor_action>(&what))
    return monitor(self, now_open(self), *asked);
  if (auto* where = std::get_if<http::forward_action>(&what))
    return forward(self, *where);
  auto& source = services.readers->source();
  bool asks_others = services.has_no_state || source.falls_behind() ||
                     is_known_elsewhere(what, source);
  if (asks_others && needs_server(what))
    return forward(self);
  auto* local = std::get_if<http::agent_action>(&what);
  if (local && services.has_no_state && source.enforces_agent_tokens()) {
    if (acts_by_gossip(local->request))
      return forward(self);
    // Anti-entropy needs a registration's token, also if this agent has no
    // ACLs.
    if (!services.access)
      local->token = http::token_of(*state.open);
  }
  state.asks_leader = is_for_leader(what);
  execute(now_open(self), services, std::move(what), state.open->body);
}

void dispatch(http_session_ptr self, const std::string& token) {
  auto& state = self->state;
  carry_out(self,
            http::dispatch(*state.open, *state.services->node_context, token));
}

// Ends our direction. What is still unread of an answer has its own time.
void finish(http_session_ptr self) {
  auto& state = self->state;
  if (!std::exchange(state.finishing, true)) {
    state.stream->finish();
    guard(self, answer_stall_max);
  }
  if (state.lingering || state.stream->queued_bytes() > 0)
    return;
  state.lingering = true;
  // A client that has ended its direction sends nothing more.
  guard(self, state.input_ended ? linger / 50 : linger);
}

// Takes requests while the client reads its answers.
void pump(http_session_ptr self) {
  auto& state = self->state;
  int taken = 0;
  while (!state.open && !state.monitoring && taken < requests_per_message &&
         state.stream->queued_bytes() < unread_answer_bytes_max) {
    judge_body(self);
    auto next = state.round ? std::exchange(state.round, nullptr)
                            : state.connection->next_shared();
    if (!next)
      break;
    unguard(state); // the next request has a time of its own
    ++taken;
    ++state.number;
    state.asks_leader = false;
    state.open = std::move(next);
    state.times.begin(*state.services, *state.open);
    auto token = open_token(state);
    if (state.services->audit && http::is_write(*state.open))
      begin_audited(self, token, [=] { dispatch(self, token); });
    else
      dispatch(self, token);
    flush(self);
  }
  flush(self);
  state.stream->set_reading(state.connection->wants_read());
  if (taken == requests_per_message)
    return self->send(self, at::written::value); // go on later
  bool blocked = state.stream->queued_bytes() >= unread_answer_bytes_max;
  bool is_last = state.input_ended && !blocked && !state.judging;
  if ((state.connection->closing() || is_last) && !state.open)
    return finish(self);
  bool arriving = !state.connection->idle() && !state.open;
  if (!blocked && !arriving && !state.input_ended)
    unguard(state);
  else if (state.guard_timer.generation == 0)
    guard(self, blocked                             ? answer_stall_max
                : state.watching || state.forwarded ? ended_client_wait_max
                                                    : request_time_max);
}

// No bytes: the client has ended its direction. It may wait for its answer.
void on_input_end(http_session_ptr self) {
  auto& state = self->state;
  bool is_done = !state.open && state.connection->idle() &&
                 state.stream->queued_bytes() == 0;
  if (state.shaking_hands || state.monitoring || state.following || is_done)
    return close(self);
  state.input_ended = true;
  pump(self);
}

void on_bytes(http_session_ptr self, const received_bytes& given) {
  auto& state = self->state;
  if (given.bytes->empty())
    return on_input_end(self);
  if (state.shaking_hands)
    unguard(state);
  state.connection->receive(*given.bytes);
  pump(self);
}

void forget_client(http_session_ptr self) {
  auto& state = self->state;
  if (state.watching)
    self->send(state.services->watches, at::unwatch::value, watcher_actor{self},
               state.number);
  if (auto ticket = std::exchange(state.forwarded, 0)) {
    if (state.is_remote)
      self->send(state.services->datacenters, at::unwatch::value, ticket);
    else
      self->send(state.services->cluster, at::unwatch::value, ticket);
  }
  if (state.monitoring)
    state.services->log->unfollow(state.log_subscription);
  state.watching = state.monitoring = state.judging = false;
  note_departure(state);
  if (state.open)
    state.times.abandon(*state.services);
  state.open = nullptr;
  unguard(state);
}

void close(http_session_ptr self) {
  forget_client(self);
  end_events(self->state);
  if (self->state.stream)
    self->state.stream->close();
  self->state.stream = nullptr;
  self->quit();
}

void adopt(http_session_ptr self, const stream_handover& given) {
  auto& state = self->state;
  state.stream = std::move(*given.stream);
  if (state.stream->is_ready())
    return;
  guard(self, state.services->handshake_max);
  state.shaking_hands = true;
}

void on_deadline(http_session_ptr self, std::uint64_t which) {
  auto& state = self->state;
  if (which != state.guard)
    return;
  if (state.shaking_hands && state.stream->is_ready())
    return unguard(state);
  auto unread = state.stream->queued_bytes();
  auto waits_from = state.finishing ? 1 : unread_answer_bytes_max;
  if (unread >= waits_from && unread < state.unread)
    return guard(self, answer_stall_max); // slowly, but it does read
  close(self);
}

void on_watch_answer(http_session_ptr self, const watch_answer& given) {
  auto& state = self->state;
  if (!state.watching || given.number != state.number || !state.open)
    return;
  come_back(now_open(self), *state.services);
  auto source = source_of(*state.services, *state.asked, *given.answer);
  answer(self, given.answer, &source);
  rests_between_rounds(self) ? flush(self) : pump(self);
}

} // namespace

http_session_state::~http_session_state() {
  if (stream)
    stream->close();
}

http_session_actor::behavior_type http_session(http_session_ptr self,
                                               const http_services* services) {
  self->state.services = services;
  self->state.answers = std::make_unique<session_responder>(self);
  self->state.gate = make_body_gate(self, [self] { pump(self); });
  self->state.connection =
      std::make_unique<http::connection>(services->bounds, services->date);
  return {
      [=](at::adopt, const stream_handover& given) { adopt(self, given); },
      [=](at::received, const received_bytes& given) { on_bytes(self, given); },
      [=](at::written) { pump(self); },
      [=](at::closed) { close(self); },
      [=](at::watch, const watch_answer& given) {
        on_watch_answer(self, given);
      },
      [=](at::expire, std::uint64_t which) { on_deadline(self, which); },
      [=](at::report, const std::string& line) { on_log_line(self, line); },
      [=](at::stop) { close(self); },
  };
}

} // namespace praetor::actors
