// Forwards DNS queries to a server.

#include "actors/serving/rpc/server_requests.hpp"

namespace praetor::actors {
namespace {

struct pending_question {
  pending_question(remote_question&& query,
                   caf::typed_response_promise<remote_packet> response)
      : question(std::move(query)), promise(std::move(response)) {}

  remote_question question;
  caf::typed_response_promise<remote_packet> promise;
  std::optional<saved_request> saved;
};

void send_question(server_client_ptr self,
                   const server_client_state::job_ptr& job,
                   pending_question& query) {
  auto min_index = self->state.floor.index();
  set_min_index(query.question, min_index);
  if (self->state.saved)
    set_terms(query.question, terms_for(self->state, *job));
  auto done = [=, &query](remote_packet& reply) {
    const auto now = self->state.time->now();
    const bool was_refused = is_refused(reply);
    const auto state_index = take_state_index(reply);
    if (was_refused || !accept_state_index(self, min_index, state_index)) {
      job->until = std::min(job->until, now + refused_dns_wait);
      return hold_refused(self, job, no_leader());
    }
    const auto grant = take_grant(reply);
    if (reply.bytes.empty())
      return job->give_up(no_reachable_server({}));
    if (query.saved)
      remember_packet(self, *query.saved, reply.bytes,
                      {.received_at = now,
                       .state_index = state_index.value_or(0),
                       .grant = grant,
                       .is_weighted = query.question.rules.weighted_order});
    query.promise.deliver(std::move(reply));
  };
  ask_first_server<remote_packet>(self, job,
                                  &server_client_state::server::rpc_server,
                                  done, at::resolve::value, query.question);
}

} // namespace

caf::typed_response_promise<remote_packet>
forward_question(server_client_ptr self, remote_question&& question) {
  auto promise = self->make_response_promise<remote_packet>();
  auto owner = std::make_shared<pending_question>(std::move(question), promise);
  auto& query = *owner;
  auto job = std::make_shared<server_client_state::job>();
  if (self->state.saved)
    query.saved = saved_request_of(query.question);
  if (query.saved) {
    job->saved = &*query.saved;
    job->fails_early = true;
    job->replay = [&state = self->state, &query] {
      auto packet = state.saved->replay(*query.saved, query.question,
                                        state.time->now(), state.chance);
      if (!packet.empty())
        query.promise.deliver(remote_packet{packet});
      return !packet.empty();
    };
  }
  begin_job(
      self, true,
      [=](const server_client_state::job_ptr& sent) {
        send_question(self, sent, *owner);
      },
      [&query, &replay = job->replay](const error&) {
        if (!query.question.uses_cache || !replay || !replay())
          query.promise.deliver(remote_packet{});
      },
      client_at("dns"), true, job);
  return promise;
}

} // namespace praetor::actors
