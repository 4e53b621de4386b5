#include "actors/serving/rpc/rpc_server.hpp"

#include "actors/base/client_memory.hpp"
#include "actors/raft/leader_requests.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/runtime/client_turns.hpp"
#include "actors/serving/admission.hpp"
#include "actors/serving/execution.hpp"
#include "actors/serving/peering/requests.hpp"
#include "actors/serving/rpc/agent_rpc.hpp"
#include "actors/serving/rpc/forwarding.hpp"
#include "actors/serving/rpc/monotonic_reads.hpp"
#include "actors/serving/rpc/status_probe.hpp"
#include "actors/serving/secondary/acl_home.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "actors/serving/views/view_stamp.hpp"
#include "actors/transport/answer_ref.hpp"
#include "actors/transport/envelope_codec.hpp"
#include "http/options.hpp"
#include "http/routes/bodies.hpp"
#include "http/routes/router.hpp"
#include "http/uri.hpp"

namespace praetor::actors {
namespace {

using reply_promise = caf::typed_response_promise<remote_reply>;

// A member can send the message of a timer too, which must not leave two.
void clear_timer(rpc_server_ptr self, std::optional<timer_id>& timer) {
  if (auto running = std::exchange(timer, std::nullopt))
    self->state.with->time->cancel(*running);
}

void expire_later(rpc_server_ptr self) {
  auto& state = self->state;
  if (!state.rests_timer)
    state.rests_timer =
        state.with->time->remind(self, rest_kept_for, at::expire::value);
}

void check_views_later(rpc_server_ptr self) {
  auto& state = self->state;
  if (!state.views_timer && state.views->needs_checks())
    state.views_timer =
        state.with->time->remind(self, stamp_check_interval, at::tick::value);
}

// Takes the call out: it is answered, or nobody waits for it.
void deliver(rpc_server_ptr self, std::uint64_t number, remote_reply head,
             std::shared_ptr<const std::string> body) {
  auto& state = self->state;
  auto found = state.calls.find(number);
  PRAETOR_ASSERT(found != state.calls.end());
  auto one = std::move(found->second);
  state.calls.erase(found);
  state.numbers.erase(one.ticket);
  end_notes(*state.with, std::move(one.notes), head.status);
  state.views->finish(number, head, body);
  add_facts(*state.with, one, head, body);
  if (const auto& token = one.throttled_view_token)
    head.headers.push_back(
        {view_protocol::stamp_header, view_stamp(*state.with, *token)});
  one.usage.end(*state.with, head.status, (body ? *body : head.body).size());
  if (auto sample =
          one.watch.end(*state.with, head.status, body ? *body : head.body))
    describe_request(*state.with, *sample, one.by, one.usage.client(), nullptr);
  check_views_later(self);
  if (body && io::queues_body(one.sender, head, body->size())) {
    head.queued_body = std::move(body);
    head.client = one.usage.client();
  } else if (body && one.takes_parts && body->size() > whole_body_bytes_max) {
    head = state.rests.begin(std::move(head), body, state.with->time->now());
    expire_later(self);
  } else if (body) {
    head.body = *body;
  }
  one.deliver(std::move(head));
}

void pass_on(rpc_server_ptr self, std::uint64_t number, remote_reply what) {
  std::shared_ptr<const std::string> body;
  if (what.body.size() >= io::queued_body_bytes_min)
    body = std::make_shared<const std::string>(std::move(what.body));
  deliver(self, number, std::move(what), body);
}

void finish(rpc_server_ptr self, std::uint64_t number,
            const http::rendered_ptr& what, const http::read_source* source) {
  if (!self->state.views->defer({self->state.answers.get(), number}, what,
                                source))
    deliver(self, number, reply_head_of(*what, source), what->body);
}

class rpc_responder final : public responder {
public:
  explicit rpc_responder(rpc_server_ptr self) : self_(self) {}

  caf::scheduled_actor* actor() const override { return self_; }
  bool is_awaited(std::uint64_t number) const override {
    return self_->state.calls.contains(number);
  }
  void answer(std::uint64_t number, const http::rendered_ptr& what,
              const http::read_source* source) override {
    finish(self_, number, what, source);
  }
  bool take_outcome(std::uint64_t number,
                    const model::outcome& outcome) override {
    auto& calls = self_->state.calls;
    calls.at(number).written_at = outcome.index;
    if (!calls.at(number).on_outcome)
      return false;
    self_->state.numbers.erase(calls.at(number).ticket);
    calls.extract(number).mapped().on_outcome(outcome);
    return true;
  }
  void begin_write(std::uint64_t number) override {
    if (!is_awaited(number))
      return;
    auto& call = self_->state.calls.at(number);
    call.awaits_state = false;
    call.redirect = nullptr;
    if (call.on_outcome) // a repetition of the command has the same ticket
      self_->state.numbers.erase(std::exchange(call.ticket, 0));
  }
  bool can_redirect(std::uint64_t number) const override {
    return is_awaited(number) && self_->state.calls.at(number).redirect;
  }
  void redirect(std::uint64_t number) override {
    std::exchange(self_->state.calls.at(number).redirect, nullptr)();
  }
  void wait(std::uint64_t number,
            std::shared_ptr<const http::read_action> asked) override {
    charge_waiting_call(self_, number);
    leave({this, number}, *self_->state.with, tracing::part::wait);
    auto& one = self_->state.calls.at(number);
    one.asked = asked;
    auto client = std::make_shared<const waiting_client>(
        waiting_client{one.by.node, one.by.address, one.client_name, true});
    self_->send(self_->state.with->watches, at::watch::value,
                watch_request{watcher_actor{self_}, number, std::move(asked),
                              std::move(client)});
  }
  tracing::request_notes* notes(std::uint64_t number) override {
    return self_->state.calls.at(number).notes.get();
  }
  presence_ref presence(std::uint64_t number) override {
    return self_->state.calls.at(number).presence =
               std::make_shared<client_presence>();
  }

  model::author requester(std::uint64_t number) const override {
    return self_->state.calls.at(number).by;
  }
  client_id account(std::uint64_t number) const override {
    return self_->state.calls.at(number).usage.client();
  }
  std::string acl_datacenter(std::uint64_t number) const override {
    return self_->state.calls.at(number).acl_datacenter;
  }

private:
  rpc_server_ptr self_;
};

// An agent of our datacenter wants something of another one.
void forward(rpc_server_ptr self, const open_request& to,
             const http::forward_action& where, remote_request asked) {
  auto& state = self->state;
  if (!state.with->datacenters)
    return to.answer(where.refused);
  if (is_read(asked))
    charge_waiting_call(self, to.number);
  state.with->count_request("rpc.cross-dc");
  state.calls.at(to.number).is_remote = true;
  // An ACL request can return here, where its ticket is in use.
  if (asked.ticket != 0 && policy_of(asked).has(http::trait::acl_home))
    ++asked.ticket;
  state.calls.at(to.number).remote_ticket = asked.ticket;
  leave_for_node(to, *state.with, asked.headers);
  auto done = [self, to, refused = where.refused](const remote_reply& given) {
    if (given.failure.code == errc::not_found)
      return to.answer(refused);
    auto told = given;
    http::mark_remote(told.status, told.content_type, told.body);
    pass_on(self, to.number, std::move(told));
  };
  request(self, state.with->datacenters, at::call::value, where.datacenter,
          std::move(asked))
      .then(if_awaited<remote_reply>(to, done), answer_failure(to));
}

// The state here falls behind, so the leader answers.
void forward_to_leader(rpc_server_ptr self, const open_request& to,
                       remote_request asked) {
  self->state.calls.at(to.number).is_led = true;
  leave_for_node(to, *self->state.with, asked.headers);
  auto done = [=](const remote_reply& given) {
    pass_on(self, to.number, given);
  };
  request(self, self->state.with->cluster, at::call::value, std::move(asked))
      .then(if_awaited<remote_reply>(to, done), answer_failure(to));
}

// A write waits here rather than in `leader_client`, so that its agent can
// still withdraw it and send it to a server that has a leader.
void execute_with_leader(rpc_server_ptr self, const open_request& to,
                         http::write_action write) {
  self->state.calls.at(to.number).awaits_leader = true;
  auto held = std::make_shared<http::write_action>(std::move(write));
  auto resume = [=](const read_index_reply& reply) {
    if (reply.failure.code != errc::ok)
      return refuse(to, reply.failure);
    self->state.calls.at(to.number).awaits_leader = false;
    execute(to, *self->state.with, std::move(*held));
  };
  await_read_index(to, *self->state.with, read_mode::lease, resume);
}

// The cache of `?cached` is that of the agent which the client has asked.
void bypass_cache(http::action& action) {
  if (auto* read = std::get_if<http::read_action>(&action))
    read->options.limits = {.must_revalidate = true};
  else if (auto* query = std::get_if<http::query_action>(&action))
    query->options.limits = {.must_revalidate = true};
  else if (auto* local = std::get_if<http::agent_action>(&action))
    if (auto* status = std::get_if<http::agent::status>(&local->request))
      status->cached = false;
}

void execute_here(rpc_server_ptr self, const open_request& to,
                  http::action action, http::request& request,
                  std::optional<modify_index> min_index) {
  if (auto rejection = self->state.views->begin(to, request, action))
    return to.answer(rejection);
  check_views_later(self);
  bypass_cache(action);
  auto& with = *self->state.with;
  auto& source = with.readers->source();
  auto* write = std::get_if<http::write_action>(&action);
  auto& call = self->state.calls.at(to.number);
  call.awaits_state = write != nullptr;
  auto send_elsewhere = [self, number = to.number] {
    self->state.calls.at(number).reports_state_index = false;
    pass_on(self, number, sent_elsewhere());
  };
  // Only senders that state an index repeat the request. If they do so at this
  // server, it is forwarded to the leader.
  if (min_index && is_restartable(action))
    call.redirect = send_elsewhere;
  if (write && !source.raft.is_leader() &&
      !source.raft.current_leadership()->leader_known)
    execute_with_leader(self, to, std::move(*write));
  else if (min_index && reads_state(action))
    execute_monotonic(self, to, std::move(action), *min_index, send_elsewhere);
  else
    execute(to, with, std::move(action), request.body);
}

void unwatch(rpc_server_ptr self, std::uint64_t ticket);

// An agent repeats a blocking query after it has lost the connection, on which
// the first one still waits.
void cancel_repeated_query(rpc_server_ptr self, std::uint64_t ticket) {
  auto found = self->state.numbers.find(ticket);
  if (found == self->state.numbers.end())
    return;
  const auto& first = self->state.calls.at(found->second);
  if (!first.is_write && (first.asked || first.is_remote))
    unwatch(self, ticket);
}

void route_call(rpc_server_ptr self, const open_request& to,
                const remote_request& asked, http::request& request,
                const std::string& token,
                std::optional<modify_index> min_index) {
  auto& state = self->state;
  auto& one = state.calls.at(to.number);
  auto& source = state.with->readers->source();
  if (auto denial = admit_body(*state.with, request, one.usage.client()))
    return to.answer(denial);
  auto routed = http::dispatch(request, context_of(state, asked), token);
  auto& what = routed.what;
  if (!admit_call(state, to, asked, request, routed))
    return;
  if (auto* where = std::get_if<http::forward_action>(&what))
    forward(self, to, *where, rejoined(asked, request));
  else if (must_forward_to_leader(routed.placement.node, source))
    forward_to_leader(self, to, rejoined(asked, request));
  else if (has_two_acl_homes(*state.with, request))
    execute_at_acl_home(to, *state.with, std::move(what),
                        [self, to, whole = rejoined(asked, request)](
                            auto& home) { forward(self, to, home, whole); });
  else if (!one.acl_datacenter.empty())
    execute_for_secondary(to, *state.with, std::move(what), token);
  else if (routed.placement.node != http::runs_on::local_agent)
    execute_here(self, to, std::move(what), request, min_index);
  else
    to.answer(http::error_reply(
        400, "this endpoint cannot be forwarded to a server"));
}

reply_promise call(rpc_server_ptr self, remote_request& asked,
                   const request_terms& terms) {
  auto& state = self->state;
  auto sender = self->current_sender();
  auto promise = self->make_response_promise<remote_reply>();
  if (auto part = state.rests.next(asked, state.with->time->now())) {
    promise.deliver(*std::move(part));
    return promise;
  }
  auto request = take_request(asked);
  cancel_repeated_query(self, asked.ticket);
  bool is_known = asked.ticket != 0 && state.numbers.contains(asked.ticket);
  if (!http::read_target(request) || is_known) {
    state.with->count_request("rpc.request_error");
    promise.deliver(error_reply_of(400, "the forwarded request is malformed"));
    return promise;
  }
  asked.body = limit_body(state, request); // another server has its own limit
  auto& source = state.with->readers->source();
  int writes = request.policy().is_read(asked.method) ? 0 : 1;
  // Counted before the check, so that `node::stop` cannot miss a write.
  source.shutdown.count_remote_writes(writes);
  auto respond = [promise, &source, writes](remote_reply response) mutable {
    promise.deliver(std::move(response));
    source.shutdown.count_remote_writes(-writes);
  };
  if (declines(*state.with, terms)) {
    respond(sent_elsewhere());
    return promise;
  }
  auto opened = begin_call(self, {}, std::move(respond),
                           request.policy().has(http::trait::renewal));
  if (!opened)
    return promise;
  auto& to = *opened;
  auto& one = state.calls.at(to.number);
  one.sender = std::move(sender);
  one.ticket = asked.ticket;
  one.is_write = writes > 0;
  one.takes_parts = request.find_header(takes_parts_header) != nullptr;
  one.by.node = asked.node;
  one.client_name = client_name(request);
  if (auto* client = request.find_header(client_header))
    one.by.address = client->substr(0, model::author_address_bytes_max);
  one.notes = begin_notes(*state.with, request);
  one.acl_datacenter = acl_datacenter_of(*state.with, request);
  if (asked.ticket != 0)
    state.numbers.emplace(asked.ticket, to.number);
  auto token = http::token_of(request);
  // A follower that relays an agent's write learns its index only from here.
  one.wants_facts = terms.server || (one.is_write && terms.wants_grant);
  one.held_body = terms.held_body;
  one.was_hashed = terms.hashed && state.with->access;
  if (terms.wants_grant)
    one.grant_token = token;
  one.usage.begin(to, *state.with, token);
  one.request_bytes =
      (4 * (request.target.size() + token.size())) + (2 * request.body_length);
  if (!io::is_contended())
    route_call(self, to, asked, request, token, terms.min_index);
  else
    io::await_turn(self, one.usage.client(), [=]() mutable {
      if (!to.is_awaited())
        return;
      self->state.calls.at(to.number).usage.begin(to, *self->state.with, token);
      route_call(self, to, asked, request, token, terms.min_index);
    });
  return promise;
}

reply_promise dispatch_call(rpc_server_ptr self, remote_request& asked) {
  if (self->state.notifier && is_poll(asked))
    return pass_poll(self, asked);
  if (auto known_index = known_index_in(asked))
    return report_status(self, asked, *known_index);
  const auto terms = terms_of(asked, self->state.tag);
  if (!terms.hashed || !self->state.with->access)
    return call(self, asked, terms);
  auto rejection = admit_hashed_token(self->state, asked, terms);
  if (!rejection)
    return call(self, asked, terms);
  auto promise = self->make_response_promise<remote_reply>();
  promise.deliver(*std::move(rejection));
  return promise;
}

void cancel_call(rpc_server_ptr self, std::uint64_t number,
                 const http::rendered_ptr& response) {
  auto& with = *self->state.with;
  auto& open = self->state.calls.at(number);
  end_notes(with, std::move(open.notes), 0);
  if (open.asked)
    self->send(with.watches, at::unwatch::value, watcher_actor{self}, number);
  if (open.is_remote)
    self->send(with.datacenters, at::unwatch::value, open.remote_ticket);
  if (open.is_led)
    self->send(with.cluster, at::unwatch::value, open.ticket);
  finish(self, number, response, nullptr);
}

void unwatch(rpc_server_ptr self, std::uint64_t ticket) {
  auto& state = self->state;
  auto found = state.numbers.find(ticket);
  if (found == state.numbers.end())
    return;
  auto number = found->second;
  const auto& call = state.calls.at(number);
  if (accepts_withdrawal(self, call))
    return pass_on(self, number, sent_elsewhere());
  // A write that has begun cannot be cancelled, so its outcome is reported.
  if (call.on_outcome || (call.is_write && !call.asked))
    return;
  cancel_call(self, number,
              http::error_reply(
                  500, "the request was canceled by the forwarding agent"));
}

void reset_outdated_views(rpc_server_ptr self) {
  auto& state = self->state;
  clear_timer(self, state.views_timer);
  for (auto number : state.views->check()) {
    self->send(state.with->watches, at::unwatch::value, watcher_actor{self},
               number);
    finish(self, number, http::empty_reply(view_protocol::reset_status),
           nullptr);
  }
  check_views_later(self);
}

void on_watch_answer(rpc_server_ptr self, const watch_answer& given) {
  auto& state = self->state;
  auto found = state.calls.find(given.number);
  if (found != state.calls.end() && found->second.charge.is_evicted())
    return cancel_call(self, given.number,
                       http::error_reply(429, client_memory_text));
  if (found == state.calls.end() || !found->second.asked || !given.answer)
    return;
  open_request call{state.answers.get(), given.number};
  come_back(call, *state.with);
  if (resume_peering_read(call, *state.with, *found->second.asked,
                          *given.answer))
    return;
  auto source = source_of(*state.with, *found->second.asked, *given.answer);
  finish(self, given.number, given.answer, &source);
}

} // namespace

rpc_server_actor::behavior_type
rpc_server(rpc_server_ptr self, std::shared_ptr<rpc_server_parts> parts) {
  auto& state = self->state;
  static_cast<rpc_server_parts&>(state) = std::move(*parts);
  PRAETOR_ASSERT(state.with && state.with->readers && state.with->time);
  PRAETOR_ASSERT(state.dns);
  state.answers = std::make_unique<rpc_responder>(self);
  state.rests = reply_rests(state.seed);
  const auto& node = *state.with->node_context;
  state.tag = tag_of_server(node.node_name, node.datacenter);
  state.views = std::make_unique<view_publisher>(*state.with, ~state.seed);
  // CAF would print each unknown message, with any token in it.
  self->set_default_handler(caf::drop);
  return {
      [=](at::call, remote_request& asked) {
        return dispatch_call(self, asked);
      },
      [=](at::unwatch, std::uint64_t ticket) { unwatch(self, ticket); },
      [=](at::resolve, const remote_question& asked) {
        return resolve_monotonic(self, asked);
      },
      [=](at::sync, const std::string& node, const std::string& token) {
        return read_for_agent(self, node, token);
      },
      [=](at::propose, const proposal& command,
          const agent_credentials& credentials) {
        return propose_for_agent(self, command, credentials);
      },
      [=](at::execute, const remote_query& asked) {
        return execute_for_datacenter(self, asked);
      },
      [=](at::watch, const watch_answer& given) {
        on_watch_answer(self, given);
      },
      [=](at::tick) { reset_outdated_views(self); },
      [=](at::expire) {
        auto& state = self->state;
        clear_timer(self, state.rests_timer);
        if (state.rests.expire(state.with->time->now()))
          expire_later(self);
      },
  };
}

} // namespace praetor::actors
