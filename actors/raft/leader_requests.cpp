#include "actors/raft/leader_requests.hpp"

#include "actors/base/client_memory.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/transport/envelope_codec.hpp"
#include "actors/transport/reply_parts.hpp"

#include <algorithm>

namespace praetor::actors {

bool never_left(const caf::error& why) {
  return why == caf::sec::cannot_connect_to_node;
}

instant wait_end(const leader_client_state& state) {
  auto wait = state.readers->shutdown.is_leaving()
                  ? std::min(leaving_wait, state.leader_wait)
                  : state.leader_wait;
  return state.time->now() + wait;
}

void tick_soon(leader_client_ptr self) {
  auto& state = self->state;
  if (std::exchange(state.tick_is_due, true))
    return;
  state.time->remind(self, leader_retry, at::tick::value);
}

void hold(leader_client_ptr self, leader_client_state::waiting what) {
  auto& state = self->state;
  if (state.time->now() >= what.until)
    return what.give_up(no_leader());
  if (state.held.size() >= queued_requests_limit(leader_waiters_max))
    return what.give_up(fail(
        errc::unavailable,
        std::to_string(state.held.size()) +
            " requests are already waiting for a leader, which is the limit"));
  state.held.push_back(std::move(what));
  tick_soon(self);
}

// Serial number 0 stands for a request to this server, which is never lost.
std::uint64_t track_request(leader_client_state& state,
                            std::function<void()> abandon) {
  auto current = state.readers->raft.current_leadership();
  if (current->leader == state.self)
    return 0;
  state.unanswered.emplace_hint(
      state.unanswered.end(), ++state.requests_sent,
      leader_client_state::sent_request{current->leader, current->in_term,
                                        state.time->now(), std::move(abandon)});
  return state.requests_sent;
}

bool settle_request(leader_client_state& state, std::uint64_t serial) {
  return serial == 0 || state.unanswered.erase(serial) > 0;
}

// A leader that is cut off or paused does not respond, and its connection
// times out only seconds after the election. One that has transferred
// leadership is alive, and reports the outcome once it has applied the write,
// unless its network or its disk was the reason for the transfer.
void abandon_lost_requests(leader_client_ptr self) {
  auto& state = self->state;
  auto current = state.readers->raft.current_leadership();
  if (!current->leader_known)
    return;
  const auto now = state.time->now();
  if (!state.readers->raft.is_current(now))
    state.behind_at = now;
  std::vector<std::function<void()>> lost;
  std::erase_if(state.unanswered, [&](auto& entry) {
    auto& sent = entry.second;
    if (sent.leader == current->leader)
      return false;
    const auto deadline =
        sent.in_term + 1 == current->transfer_term
            ? std::max(sent.sent_at, state.behind_at) + transferred_write_wait
            : sent.sent_at + lost_write_wait;
    if (now < deadline) {
      tick_soon(self);
      return false;
    }
    lost.push_back(sent.abandon);
    return true;
  });
  for (auto& abandon : lost)
    abandon();
}

namespace {

// Asks the leader's rpc_server. What changes nothing may be asked twice.
template <class Reply, class Question>
struct forwarded_question {
  Question what;
  bool changes_nothing = true;
  instant until;
  caf::typed_response_promise<Reply> promise;
  /// The leader responds in place of this server, which is lagging.
  bool is_relayed = false;
  bool sender_takes_state_index = false;
  int losses = 0; // of leaders that had it
};

// Once a client has seen the leader's state, this server must not serve its own
// until that is as recent.
template <class Reply, class Question>
void relay_reply(leader_client_state& state,
                 forwarded_question<Reply, Question>& job, Reply reply) {
  if (job.is_relayed) {
    unseal(reply);
    auto& status = state.readers->raft;
    const auto index = reply.facts.state_index.value_or(0);
    if (index > state.readers->state.newest().shared()->applied)
      status.set_relayed_index(std::max(index, status.relayed_index()));
    if (!job.sender_takes_state_index)
      reply.facts.state_index.reset();
    seal(reply);
  }
  job.promise.deliver(std::move(reply));
}

void refuse(caf::typed_response_promise<remote_reply>& whom, error why) {
  remote_reply refused;
  refused.failure = std::move(why);
  whom.deliver(std::move(refused));
}
void refuse(caf::typed_response_promise<remote_packet>& whom, const error&) {
  whom.deliver(remote_packet{});
}

// It is this server's own if it has won an election while the request waited.
rpc_server_actor leading_rpc_server(leader_client_state& state,
                                    const node_id& leader) {
  auto found = state.neighbours.find(leader);
  if (found == state.neighbours.end() ||
      (leader == state.self && !state.readers->raft.is_leader()))
    return {};
  auto& there = found->second;
  if (!there.rpc_server)
    there.rpc_server = caf::actor_cast<rpc_server_actor>(state.carrier->reach(
        there.address, rpc_server_name, io::priority::bulk));
  return there.rpc_server;
}

template <class Atom, class Reply, class Question>
void send_on(leader_client_ptr self, Atom kind,
             const std::shared_ptr<forwarded_question<Reply, Question>>& job) {
  auto& state = self->state;
  auto wait = [=] {
    hold(self, {job->until, [=] { send_on(self, kind, job); },
                [=](error why) { refuse(job->promise, std::move(why)); }});
  };
  const auto leader = state.readers->raft.current_leadership()->leader;
  auto whom = leading_rpc_server(state, leader);
  if (!whom)
    return wait();
  auto sent = job->what;
  if constexpr (std::is_same_v<Question, remote_request>) {
    // An agent's request returns to the actor where its ticket is in use.
    if (leader == state.self && sent.ticket != 0)
      ++sent.ticket;
    state.forwarded[job->what.ticket] = {whom, sent.ticket};
  }
  auto on_lost = [=](bool was_sent) {
    // Whoever has it still would take the next try for a double.
    if constexpr (std::is_same_v<Question, remote_request>)
      unwatch(self, job->what.ticket);
    // A blocking query has spent its time with a leader.
    if constexpr (std::is_same_v<Question, remote_request>)
      if (was_sent && is_read(job->what) && job->losses++ < lost_questions_max)
        job->until = wait_end(self->state);
    if (job->changes_nothing || !was_sent)
      return wait();
    refuse(job->promise,
           fail(errc::in_doubt,
                "the connection to the leader was lost during the "
                "request; it may or may not have been applied"));
  };
  auto serial = track_request(state, [=] { on_lost(true); });
  request(self, whom, kind, std::move(sent))
      .then(
          [=](const Reply& given) {
            if (!settle_request(self->state, serial))
              return;
            if constexpr (std::is_same_v<Question, remote_request>) {
              self->state.forwarded.erase(job->what.ticket);
              complete_reply(self, whom, job->what, given,
                             [=](const remote_reply& all) {
                               relay_reply(self->state, *job, all);
                             });
            } else {
              relay_reply(self->state, *job, given);
            }
          },
          [=](caf::error& why) {
            if (settle_request(self->state, serial))
              on_lost(!never_left(why));
          });
}

template <class Reply, class Atom, class Question>
caf::typed_response_promise<Reply>
begin_forwarding(leader_client_ptr self, Atom kind, const Question& what,
                 bool changes_nothing) {
  auto job = std::make_shared<forwarded_question<Reply, Question>>();
  job->what = what;
  job->changes_nothing = changes_nothing;
  job->until = wait_end(self->state);
  job->promise = self->make_response_promise<Reply>();
  job->is_relayed = self->state.readers->is_lagging_follower();
  request_terms terms;
  if constexpr (std::is_same_v<Question, remote_request>)
    terms = terms_of(what);
  if (job->is_relayed) {
    job->sender_takes_state_index = terms.min_index.has_value();
    // A leader with a slow disk may be behind what this server has served.
    const auto& own = *self->state.readers;
    terms.min_index =
        std::max({terms.min_index.value_or(0), own.raft.relayed_index(),
                  own.state.newest().shared()->applied});
  }
  seal(job->what, terms);
  send_on(self, kind, job);
  return job->promise;
}

} // namespace

caf::typed_response_promise<remote_reply> forward(leader_client_ptr self,
                                                  const remote_request& asked) {
  return begin_forwarding<remote_reply>(
      self, at::call::value, asked,
      policy_of(asked).is_repeatable(asked.method));
}

caf::typed_response_promise<remote_packet>
forward(leader_client_ptr self, const remote_question& asked) {
  return begin_forwarding<remote_packet>(self, at::resolve::value, asked, true);
}

void unwatch(leader_client_ptr self, std::uint64_t ticket) {
  auto& forwarded = self->state.forwarded;
  auto found = forwarded.find(ticket);
  if (found == forwarded.end())
    return;
  const auto& [receiver, sent_ticket] = found->second;
  self->send(receiver, at::unwatch::value, sent_ticket);
  forwarded.erase(found);
}

void on_server_list(leader_client_ptr self, const server_list& known) {
  auto& state = self->state;
  if (!state.carrier)
    return;
  for (auto& one : known.servers) {
    auto& there = state.neighbours[one.id];
    if (std::exchange(there.address, one.address) == one.address ||
        one.id == state.self)
      continue;
    there.raft = caf::actor_cast<raft_peer_actor>(
        state.carrier->reach(one.address, raft_name, io::priority::bulk));
    there.sessions = caf::actor_cast<session_expirer_actor>(
        state.carrier->reach(one.address, sessions_name, io::priority::bulk));
    there.read_indexes = caf::actor_cast<raft_peer_actor>(
        state.carrier->reach(one.address, raft_name, io::priority::control));
    there.renewals =
        caf::actor_cast<session_expirer_actor>(state.carrier->reach(
            one.address, sessions_name, io::priority::control));
    there.rpc_server = nullptr;
  }
}

} // namespace praetor::actors
