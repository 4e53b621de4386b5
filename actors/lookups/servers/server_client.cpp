// Who asks a server waits for its answer; who asked one that is gone asks the
// next, unless the request may have been carried out.

#include "actors/lookups/servers/server_client.hpp"

#include "actors/lookups/servers/server_requests.hpp"
#include "actors/raft/leader_requests.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/rpc/agent_rpc.hpp"
#include "actors/serving/rpc/call_duration.hpp"
#include "actors/transport/reply_parts.hpp"
#include "http/doctor/marker.hpp"
#include "protocol/base/errors.hpp"

#include <algorithm>
#include <ranges>

namespace praetor::actors {
namespace {

using client_job = server_client_state::job;
using job_ptr = server_client_state::job_ptr;
using server = server_client_state::server;

// Only the server that is asked is connected to: an idle connection costs a
// server more than all requests of its agent do.
void connect_to_first(server_client_state& state) {
  auto& first = state.chosen();
  if (first.cluster)
    return;
  for (auto& [id, other] : state.servers) {
    other.cluster = nullptr;
    other.rpc_server = nullptr;
  }
  first.cluster = caf::actor_cast<cluster_client_actor>(state.carrier->reach(
      first.address, cluster_client_name, io::priority::bulk));
  first.rpc_server = caf::actor_cast<rpc_server_actor>(
      state.carrier->reach(first.address, rpc_server_name, io::priority::bulk));
}

void send(server_client_ptr self, const job_ptr& one) {
  auto& state = self->state;
  if (one->is_canceled)
    return one->give_up(fail(errc::unavailable, "the request was canceled"));
  state.selector.rebalance_if_due(state.time->now());
  if (state.store && divert(self, one))
    return;
  if (!state.selector.has_servers())
    return one->give_up(no_known_server());
  connect_to_first(state);
  one->send(one);
}

// Counts the request.
bool is_over_limit(server_client_state& state, client_id client) {
  if (state.limit)
    state.rate.configure(state.limit->rate, state.limit->burst);
  return !state.rate.take(client, *state.time);
}

template <class Reply>
Reply refusal(error why) {
  Reply refused;
  refused.failure = std::move(why);
  return refused;
}

// What that actor of a server answers is the answer.
template <class Reply, class Handle, class... Ts>
caf::typed_response_promise<Reply>
pass_on(server_client_ptr self, Handle server::*which, const Ts&... what) {
  auto promise = self->make_response_promise<Reply>();
  auto finish = [promise](const Reply& given) mutable {
    promise.deliver(given);
  };
  begin_job(
      self, true,
      [=](const job_ptr& one) {
        one->is_urgent = std::is_same_v<Reply, read_index_reply>;
        ask_first_server<Reply>(self, one, which, finish, what...);
      },
      [=](error why) mutable { finish(refusal<Reply>(std::move(why))); });
  return promise;
}

caf::typed_response_promise<model::outcome> propose(server_client_ptr self,
                                                    const proposal& command) {
  auto promise = self->make_response_promise<model::outcome>();
  const auto ticket = ticket_of(command);
  auto finish = [=](const model::outcome& outcome) mutable {
    auto& state = self->state;
    state.asked.erase(ticket);
    if (outcome.failure.code == errc::ok) {
      state.outage.are_servers_behind = false; // as in `accept_write`
      if (state.ahead && outcome.index > *state.ahead)
        raise_floor(state, outcome.index - *state.ahead);
    }
    promise.deliver(outcome);
  };
  begin_job(
      self, false,
      [=](const job_ptr& job) {
        job->ticket = ticket;
        self->state.asked[ticket] = {self->state.chosen().rpc_server, job};
        job->body_bytes = (*command.data).size();
        job->is_sync = command.credentials != nullptr;
        ask_first_server<model::outcome>(
            self, job, &server::rpc_server, finish, at::propose::value, command,
            command.credentials ? *command.credentials : agent_credentials());
      },
      [=](error why) mutable {
        finish(refusal<model::outcome>(std::move(why)));
      });
  return promise;
}

remote_reply failure_reply(error cause) {
  if (cause.cause != error_cause::agent_rate_limit)
    return refusal<remote_reply>(std::move(cause));
  remote_reply reply;
  reply.status = 429;
  reply.content_type = "text/plain";
  reply.body = std::move(cause.text);
  return reply;
}

struct pending_call : read_batch::group {
  instant wait_start{}; // of the `wait` parameter in the request
};

void deliver_to_clients(server_client_ptr self, pending_call& rpc,
                        remote_reply&& reply) {
  self->state.asked.erase(rpc.request.ticket);
  if (self->state.has_acls)
    self->state.rate.observe(rpc.request, reply.status);
  auto shared_reply = caf::make_message(std::move(reply));
  for (auto& client : rpc.clients)
    client.deliver(shared_reply);
}

void finish_call(server_client_ptr self, const job_ptr& job, pending_call& rpc,
                 remote_reply&& reply) {
  auto& state = self->state;
  unseal(reply);
  const std::string token(forwarded_header(rpc.request, "X-Consul-Token"));
  if (!accept_facts(self, *job, token, reply.facts))
    return hold_refused(self, job, no_leader());
  const bool has_state = reply.facts.state_index.has_value();
  if (reply.status == 200 && !is_read(rpc.request))
    accept_write(state, *job, token, reply.facts);
  if (state.store && reply.status == 200 &&
      (has_state || !is_read(rpc.request)))
    state.selector.on_success(state.time->now());
  // Another server may have a leader, and thus newer data.
  if (reply.status == 200 && reply.is_read && !reply.source.leader_known &&
      has_state)
    check_servers(self);
  // It is sent again as a stale read.
  if (job->plan.may_be_stale && !job->is_stale && lacks_leader(reply) &&
      has_state && job->losses++ <= lost_questions_max) {
    job->until = state.time->now() + state.leader_wait;
    return hold(self, job, no_leader());
  }
  deliver_to_clients(self, rpc, std::move(reply));
}

job_ptr make_call_job(server_client_ptr self, const pending_call& rpc) {
  auto job = std::make_shared<client_job>();
  job->ticket = rpc.request.ticket;
  if (rpc.request.target == std::string_view(http::doctor::leader_path) &&
      !forwarded_header(rpc.request, http::doctor::marker_header).empty())
    job->until = self->state.time->now() + std::chrono::seconds(2);
  job->plan = rpc.request.plan;
  if (job->plan.wait > span{})
    job->wait_until = self->state.time->now() + job->plan.wait;
  return job;
}

void set_pace(client_job& job, const remote_request& request,
              bool is_later_step) {
  using enum server_client_state::pace;
  const auto& policy = policy_of(request);
  if (is_later_step || may_take_long(request) || follows_changes(request))
    job.expected = is_read(request) && !is_later_step ? watch : transfer;
  if (job.plan.sent_for == request_plan::purpose::waiting_poll)
    job.expected = watch;
  job.may_time_out = is_later_step ? is_read(request)
                                   : job.expected == quick &&
                                         !policy.has(http::trait::snapshot);
  job.body_bytes = request.body.size();
  job.is_urgent = policy.has(http::trait::renewal);
}

void prepare_watch(client_job& job, pending_call& rpc, instant now) {
  // The time in this agent counts too, which may be most of an outage.
  if (now - rpc.wait_start >= std::chrono::milliseconds(100))
    shorten_wait(rpc.request, now - std::exchange(rpc.wait_start, now));
  // A view must know at once that it is no longer kept current.
  if (is_subscription(rpc.request.headers) ||
      job.plan.sent_for == request_plan::purpose::waiting_poll) {
    job.until = {};
    job.losses = lost_questions_max;
  }
}

void prepare_attempt(server_client_state& state, client_job& job,
                     pending_call& rpc) {
  auto& target = rpc.request.target;
  if (job.expected == server_client_state::pace::watch)
    prepare_watch(job, rpc, state.time->now());
  if (job.plan.sent_for >= request_plan::purpose::poll)
    state.polled_server = state.selector.chosen();
  constexpr std::string_view stale = "stale";
  if (std::exchange(job.is_stale,
                    job.plan.may_be_stale && state.outage.suspends_syncs))
    target.resize(target.size() - 1 - stale.size());
  if (job.is_stale)
    target.append(target.find('?') == std::string::npos ? "?" : "&")
        .append(stale);
  seal(rpc.request, terms_for(state, job));
}

void send_call(server_client_ptr self, read_batch::group&& group) {
  auto rpc = std::make_shared<pending_call>(pending_call{std::move(group)});
  bool is_later_step = select_transfer_server(self->state, rpc->request);
  auto new_job = make_call_job(self, *rpc);
  set_pace(*new_job, rpc->request, is_later_step);
  rpc->wait_start = self->state.time->now();
  begin_job(
      self, policy_of(rpc->request).is_repeatable(rpc->request.method),
      [=](const job_ptr& job) {
        auto& request = rpc->request;
        prepare_attempt(self->state, *job, *rpc);
        auto receiver = receiver_for(self->state, *job, &server::rpc_server);
        self->state.asked[request.ticket] = {receiver, job};
        // The link encodes it at once, so it returns without a copy.
        auto lent = caf::make_message(at::call::value, std::move(request));
        ask_first_server<remote_reply>(
            self, job, &server::rpc_server,
            [=](remote_reply& reply) {
              // The server has not executed the request: it is stopping or
              // behind, or the request was withdrawn.
              if (reply.failure.code == errc::no_leader)
                return hold_refused(self, job, reply.failure);
              if (!is_partial(reply))
                return finish_call(self, job, *rpc, std::move(reply));
              complete_reply(self, receiver, rpc->request, reply,
                             [=](const remote_reply& whole) {
                               finish_call(self, job, *rpc,
                                           remote_reply(whole));
                             });
            },
            lent);
        request = std::move(lent.get_mutable_as<remote_request>(1));
      },
      [=, &takes_copy = new_job->takes_copy](error cause) {
        auto reply = failure_reply(std::move(cause));
        reply.facts.is_outage = takes_copy;
        deliver_to_clients(self, *rpc, std::move(reply));
      },
      self->state.rate.sender_of(rpc->request), !is_later_step, new_job);
}

void flush_reads(server_client_ptr self) {
  for (auto& group : self->state.unsent_reads.take()) {
    // A client that disconnects must not cancel the RPC for the others.
    if (group.clients.size() > 1)
      group.request.ticket = self->state.chance.next() | 1;
    send_call(self, std::move(group));
  }
}

caf::typed_response_promise<remote_reply> call(server_client_ptr self,
                                               remote_request&& request) {
  auto promise = self->make_response_promise<remote_reply>();
  caf::response_promise& client = promise;
  request.policy = &policy_of(request); // at most one lookup
  if (self->state.store && request.copy != copy_use::if_lookup) {
    call_through_store(self, std::move(request), client);
    return promise;
  }
  if (may_take_long(request) || !can_share_response(request)) {
    send_call(self, {std::move(request), {client}});
    return promise;
  }
  auto& batch = self->state.unsent_reads;
  // This message arrives after the requests that are already in the mailbox.
  if (batch.empty())
    self->send(self, at::flush::value);
  batch.add(std::move(request), client);
  if (batch.is_full())
    flush_reads(self);
  return promise;
}

caf::typed_response_promise<error> sync(server_client_ptr self,
                                        const std::string& name) {
  auto promise = self->make_response_promise<error>();
  begin_job(
      self, true,
      [=](const job_ptr& one) {
        auto done = [=](const node_slice& given) mutable {
          promise.deliver(publish_slice(self->state.readers->state, given));
        };
        ask_first_server<node_slice>(self, one, &server::rpc_server, done,
                                     at::sync::value, name,
                                     self->state.agent_token());
      },
      [promise](error why) mutable { promise.deliver(std::move(why)); });
  return promise;
}

void tell(server_client_ptr self, const leadership_listener_actor& who) {
  self->send(who, at::lead::value,
             self->state.selector.has_servers() &&
                 !self->state.outage.suspends_syncs);
}

void tick(server_client_ptr self) {
  self->state.tick_is_due = false;
  if (self->state.store) {
    expire_attempts(self);
    run_selector(self);
    rescue_slow_requests(self);
    if (!self->state.attempts.empty())
      tick_soon(self);
  }
  resend_held(self);
}

void cancel_call(server_client_ptr self, std::uint64_t ticket) {
  auto& state = self->state;
  if (auto parked = state.outage.parked.extract(ticket))
    parked.mapped()->give_up(no_known_server());
  if (auto sent = state.asked.find(ticket); sent != state.asked.end()) {
    const auto& [receiver, job] = sent->second;
    job->is_canceled = job->expected == server_client_state::pace::watch;
    self->send(receiver, at::unwatch::value, ticket);
  }
}

} // namespace

void begin_job(server_client_ptr self, bool changes_nothing,
               std::function<void(const job_ptr&)> how,
               std::function<void(error)> give_up, client_id client,
               bool is_limited, const job_ptr& one) {
  // The store paces its own requests, which must not use up those of clients.
  if (is_limited && one->plan.sent_for == request_plan::purpose::client &&
      is_over_limit(self->state, client))
    return give_up(agent_rate_limited());
  if (one->until == instant{})
    one->until = self->state.time->now() + self->state.leader_wait;
  one->changes_nothing = changes_nothing;
  one->send = std::move(how);
  one->give_up = std::move(give_up);
  send(self, one);
}

void notify_listeners(server_client_ptr self) {
  for (auto& listener : self->state.listeners)
    tell(self, listener);
}

void resend_held(server_client_ptr self) {
  auto& state = self->state;
  for (auto& one : std::exchange(state.held, {})) {
    if (state.time->now() >= one->retry_at) {
      send(self, one);
    } else {
      state.held.push_back(one);
      tick_soon(self);
    }
  }
}

void tick_soon(server_client_ptr self) {
  auto& state = self->state;
  if (std::exchange(state.tick_is_due, true))
    return;
  state.time->remind(self, leader_retry, at::tick::value);
}

server_client_actor::behavior_type
server_client(server_client_ptr self,
              std::shared_ptr<server_client_parts> parts) {
  auto& state = self->state;
  static_cast<server_client_parts&>(state) = std::move(*parts);
  PRAETOR_ASSERT(state.readers && state.time && state.carrier);
  state.chance = prng(state.seed);
  state.selector = agent::server_selector(state.chance.next());
  if (state.store)
    start_outage_checks(self);
  return {
      [=](at::propose, const proposal& given) { return propose(self, given); },
      [=](at::lock, const proposal& given) { return propose(self, given); },
      [](at::renew, const session_id&) {
        return read_index_reply{fail(errc::unsupported, "requires a server"),
                                {}};
      },
      // DNS asks a server next, whose state has caught up by then.
      [=](at::read, read_mode proof) {
        return pass_on<read_index_reply>(self, &server::cluster,

                                         at::read::value, proof);
      },
      [](at::probe) {
        return read_index_reply{fail(errc::unsupported, "not for a client"),
                                {}};
      },
      // Operators' requests reach a server as requests of HTTP.
      [](at::members, bool) {
        return cluster_view{fail(errc::unsupported, "requires a server"), {}};
      },
      [](at::remove, const node_id&) {
        return fail(errc::unsupported, "requires a server");
      },
      [](at::transfer, const node_id&) {
        return fail(errc::unsupported, "requires a server");
      },
      [=](at::call, remote_request& rpc) { return call(self, std::move(rpc)); },
      [=](at::unwatch, std::uint64_t ticket) { cancel_call(self, ticket); },
      [=](at::resolve, remote_question& asked) {
        return forward_question(self, std::move(asked));
      },
      [=](at::execute, const remote_query& asked) {
        return pass_on<remote_entries>(self, &server::rpc_server,

                                       at::execute::value, asked);
      },
      [=](at::sync, const std::string& name) { return sync(self, name); },
      [=](at::update, const server_list& known) {
        on_server_list(self, known);
      },
      [=](at::subscribe, const leadership_listener_actor& who) {
        self->state.listeners.push_back(who);
        tell(self, who);
      },
      [](at::lead, bool) {},
      [](at::publish, const state_update&) {},
      [=](at::tick) { tick(self); },
      [=](at::flush) { flush_reads(self); },
      [=](at::expire) { run_selector(self); },
      [=](at::renew) { on_cluster_check_due(self); },
      [=](at::save) { on_save_due(self); },
  };
}

} // namespace praetor::actors
