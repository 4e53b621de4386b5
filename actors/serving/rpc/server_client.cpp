// Who asks a server waits for its answer; who asked one that is gone asks the
// next, unless the request may have been carried out.

#include "actors/serving/rpc/server_client.hpp"

#include "actors/raft/leader_requests.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "actors/transport/reply_parts.hpp"
#include "http/uri.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/base/stagger.hpp"

#include <algorithm>
#include <ranges>

namespace praetor::actors {
namespace {

using client_job = server_client_state::job;
using job_ptr = server_client_state::job_ptr;
using server = server_client_state::server;

void shuffle(server_client_state& state) {
  for (auto left = state.servers.size(); left > 1; --left)
    std::swap(state.servers[left - 1], state.servers[state.chance.below(left)]);
  auto members = state.readers->gossip.lan_members.load();
  auto period = scaled_period(rebalance_interval, members);
  state.rebalance_due = state.time->now() + random_between(state.chance, period,
                                                           period + period / 2);
}

// Only the server that is asked is connected to: an idle connection costs a
// server more than all requests of its agent do.
void connect_to_first(server_client_state& state) {
  auto& first = state.servers.front();
  for (auto& other : state.servers | std::views::drop(1)) {
    other.cluster = nullptr;
    other.rpc_server = nullptr;
  }
  if (first.cluster)
    return;
  first.cluster = caf::actor_cast<cluster_client_actor>(state.carrier->reach(
      first.address, cluster_client_name, io::priority::bulk));
  first.rpc_server = caf::actor_cast<rpc_server_actor>(
      state.carrier->reach(first.address, rpc_server_name, io::priority::bulk));
}

void send(server_client_ptr self, const job_ptr& one) {
  auto& state = self->state;
  if (state.servers.empty())
    return one->give_up(no_known_server());
  if (state.time->now() >= state.rebalance_due)
    shuffle(state);
  connect_to_first(state);
  one->send(one);
}

// Counts the request.
bool is_over_limit(server_client_state& state, client_id client) {
  if (state.limit)
    state.rate.configure(state.limit->rate, state.limit->burst);
  return !state.rate.take(client, *state.time);
}

void begin(server_client_ptr self, bool changes_nothing,
           std::function<void(const job_ptr&)> how,
           std::function<void(error)> give_up, client_id client = {},
           bool is_limited = true) {
  if (is_limited && is_over_limit(self->state, client))
    return give_up(agent_rate_limited());
  auto one = std::make_shared<client_job>();
  one->until = self->state.time->now() + self->state.leader_wait;
  one->changes_nothing = changes_nothing;
  one->send = std::move(how);
  one->give_up = std::move(give_up);
  send(self, one);
}

template <class Reply>
bool lacks_leader(const Reply& given) {
  return given.failure.code == errc::no_leader;
}
bool lacks_leader(const remote_reply& given) {
  return given.status == 500 && is_no_leader(given.body);
}
bool lacks_leader(const remote_packet& given) {
  return is_refused(given);
}

// Sends the message to an actor of the first server. One that has waited for a
// leader in vain may be cut off from the other servers, and is asked last.
template <class Reply, class Handle, class F, class... Ts>
void ask(server_client_ptr self, const job_ptr& one, Handle server::*which,
         F done, const Ts&... what) {
  auto& first = self->state.servers.front();
  auto id = first.id;
  auto serial = track_attempt(self, one);
  request(self, first.*which, what...)
      .then(
          [=, done = std::move(done)](const Reply& given) mutable {
            if (!settle_attempt(self->state, serial))
              return;
            if (lacks_leader(given))
              demote(self, id);
            done(given);
          },
          [=](caf::error& why) {
            if (settle_attempt(self->state, serial))
              on_lost_reply(self, one, id, why);
          });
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
  begin(
      self, true,
      [=](const job_ptr& one) {
        ask<Reply>(self, one, which, finish, what...);
      },
      [=](error why) mutable { finish(refusal<Reply>(std::move(why))); });
  return promise;
}

// Servers of earlier releases know only the message without credentials.
template <class Atom>
caf::typed_response_promise<model::outcome>
propose(server_client_ptr self, Atom legacy_atom, const proposal& command) {
  auto promise = self->make_response_promise<model::outcome>();
  auto finish = [promise](const model::outcome& outcome) mutable {
    promise.deliver(outcome);
  };
  begin(
      self, false,
      [=](const job_ptr& job) {
        if (command.credentials &&
            self->state.servers.front().takes_agent_tokens)
          ask<model::outcome>(self, job, &server::rpc_server, finish,
                              at::propose::value, command,
                              *command.credentials);
        else
          ask<model::outcome>(self, job, &server::cluster, finish, legacy_atom,
                              command);
      },
      [=](error why) mutable {
        finish(refusal<model::outcome>(std::move(why)));
      });
  return promise;
}

bool is_subscription(const remote_request& request) {
  return std::ranges::count(request.headers,
                            std::string_view(view_protocol::stamp_header),
                            &http::header::name) > 0;
}

std::optional<std::string> query_parameter(const remote_request& request,
                                           std::string_view wanted) {
  std::string_view target = request.target;
  if (target.find(wanted) == target.npos && target.find('%') == target.npos)
    return std::nullopt;
  http::query_pairs parameters;
  if (auto mark = target.find('?'); mark != std::string_view::npos)
    http::parse_query(target.substr(mark + 1), parameters);
  for (auto& [name, value] : parameters)
    if (name == wanted)
      return std::move(value);
  return std::nullopt;
}

bool is_blocking_query(const remote_request& request) {
  auto index = query_parameter(request, "index");
  return is_read(request) && index &&
         index->find_first_not_of('0') != std::string::npos;
}

// These requests wait without an `index` parameter.
bool follows_changes(const remote_request& request) {
  auto accepts_events = [](const http::header& header) {
    return header.name == "Accept" &&
           header.value.find("text/event-stream") != std::string::npos;
  };
  return policy_of(request).has(http::trait::change_feed) &&
         (query_parameter(request, "wait") ||
          std::ranges::any_of(request.headers, accepts_events));
}

// A large upload, such as a snapshot, delays the probes behind it.
bool may_take_long(const remote_request& request) {
  constexpr std::size_t quick_body_bytes_max = 1u << 20;
  return request.body.size() > quick_body_bytes_max ||
         is_blocking_query(request);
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

void send_call(server_client_ptr self, read_batch::group group) {
  auto rpc = std::make_shared<read_batch::group>(std::move(group));
  auto finish = [self, rpc](remote_reply reply) {
    self->state.asked.erase(rpc->request.ticket);
    if (self->state.has_acls)
      self->state.rate.observe(rpc->request, reply.status);
    self->state.floor.observe(min_index_of(rpc->request).value_or(0),
                              take_state_index(reply));
    // Saves each HTTP session a copy. A large body is charged to each of them.
    constexpr std::size_t shared_body_bytes_max = 32U << 10;
    if (rpc->clients.size() > 1 && reply.status == 200 && !reply.body.empty() &&
        reply.body.size() <= shared_body_bytes_max)
      reply.queued_body = std::make_shared<const std::string>(reply.body);
    auto shared_reply = caf::make_message(std::move(reply));
    for (auto& client : rpc->clients)
      client.deliver(shared_reply);
  };
  bool is_later_step = select_transfer_server(self->state, rpc->request);
  begin(
      self, policy_of(rpc->request).is_repeatable(rpc->request.method),
      [=](const job_ptr& job) {
        auto& request = rpc->request;
        bool is_quick = !may_take_long(request) && !is_later_step;
        job->ticket = request.ticket;
        job->is_watched = job->is_watched && is_quick;
        job->may_time_out =
            is_later_step ? is_read(request)
                          : is_quick && !follows_changes(request) &&
                                !policy_of(request).has(http::trait::snapshot);
        // A view must know at once that it is no longer kept current.
        if (!is_quick && is_subscription(request)) {
          job->until = {};
          job->losses = lost_questions_max;
        }
        set_min_index(request, self->state.floor.index());
        auto receiver = self->state.servers.front().rpc_server;
        self->state.asked[request.ticket] = receiver;
        ask<remote_reply>(
            self, job, &server::rpc_server,
            [=](const remote_reply& reply) {
              // The server has not executed the request: it is stopping or
              // behind, or the request was withdrawn.
              if (reply.failure.code == errc::no_leader)
                return hold_refused(self, job, reply.failure);
              complete_reply(self, receiver, rpc->request, reply, finish);
            },
            at::call::value, request);
      },
      [finish](error cause) { finish(failure_reply(std::move(cause))); },
      self->state.rate.sender_of(rpc->request), !is_later_step);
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
                                               remote_request request) {
  auto promise = self->make_response_promise<remote_reply>();
  caf::response_promise& client = promise;
  request.policy = &policy_of(request); // at most one lookup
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

caf::typed_response_promise<remote_packet>
forward_question(server_client_ptr self, const remote_question& original) {
  auto promise = self->make_response_promise<remote_packet>();
  auto send_question = [=, question = original](const job_ptr& job) mutable {
    auto min_index = self->state.floor.index();
    set_min_index(question, min_index);
    auto done = [=](remote_packet reply) mutable {
      auto& state = self->state;
      if (is_refused(reply)) {
        job->until = std::min(job->until, state.time->now() + refused_dns_wait);
        return hold_refused(self, job, no_leader());
      }
      state.floor.observe(min_index, take_state_index(reply));
      promise.deliver(std::move(reply));
    };
    ask<remote_packet>(self, job, &server::rpc_server, done, at::resolve::value,
                       question);
  };
  begin(
      self, true, std::move(send_question),
      [promise](const error&) mutable { promise.deliver(remote_packet{}); },
      client_at("dns"));
  return promise;
}

// Makes a state that has this node alone and shows it to readers here.
error publish(published_state& into, const node_slice& given) {
  // An unknown agent token reads nothing. Services have tokens of their own, so
  // they must be registered all the same.
  if (given.failure.code != errc::ok && given.failure.code != errc::denied)
    return given.failure;
  auto made = std::make_shared<storage::state>();
  modify_index index = 0;
  for (auto& bytes : given.commands) {
    auto command = model::decode_command(bytes);
    if (!command)
      return command.failure();
    model::change_set ignored;
    storage::apply(*made, ++index, *command, ignored);
  }
  into.publish(std::move(made));
  return {errc::ok, {}};
}

caf::typed_response_promise<error> sync(server_client_ptr self,
                                        const std::string& name) {
  auto promise = self->make_response_promise<error>();
  begin(
      self, true,
      [=](const job_ptr& one) {
        auto done = [=](const node_slice& given) mutable {
          promise.deliver(publish(self->state.readers->state, given));
        };
        if (self->state.servers.front().takes_agent_tokens)
          ask<node_slice>(self, one, &server::rpc_server, done, at::sync::value,
                          name, self->state.agent_token());
        else
          ask<node_slice>(self, one, &server::rpc_server, done, at::sync::value,
                          name);
      },
      [promise](error why) mutable { promise.deliver(std::move(why)); });
  return promise;
}

void tell(server_client_ptr self, const leadership_listener_actor& who) {
  self->send(who, at::lead::value, !self->state.servers.empty());
}

void on_server_list(server_client_ptr self, const server_list& known) {
  auto& state = self->state;
  auto before = std::exchange(state.servers, {});
  for (auto& one : known.servers) {
    auto found = std::find_if(before.begin(), before.end(), [&](auto& each) {
      return each.id == one.id && each.address == one.address;
    });
    state.servers.push_back(
        found != before.end() ? *found : server{one.id, one.address, {}, {}});
    state.servers.back().takes_agent_tokens = one.takes_agent_tokens;
  }
  leadership now;
  for (auto& one : state.servers)
    now.peer_addresses.push_back(one.address);
  state.readers->raft.set_leadership(std::move(now));
  if (before.empty() != state.servers.empty())
    for (auto& one : state.listeners)
      tell(self, one);
  shuffle(state);
}

void tick(server_client_ptr self) {
  auto& state = self->state;
  state.tick_is_due = false;
  check_attempts(self);
  for (auto& one : std::exchange(state.held, {})) {
    if (state.time->now() >= one->retry_at) {
      send(self, one);
    } else {
      state.held.push_back(one);
      tick_soon(self);
    }
  }
}

} // namespace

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
  return {
      [=](at::propose, const proposal& given) {
        return propose(self, at::propose::value, given);
      },
      [=](at::lock, const proposal& given) {
        return propose(self, at::lock::value, given);
      },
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
      [=](at::unwatch, std::uint64_t ticket) {
        auto& asked = self->state.asked;
        auto found = asked.find(ticket);
        if (found != asked.end())
          self->send(found->second, at::unwatch::value, ticket);
      },
      [=](at::resolve, const remote_question& asked) {
        return forward_question(self, asked);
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
  };
}

} // namespace praetor::actors
