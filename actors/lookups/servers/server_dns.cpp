// Forwards DNS queries to a server.

#include "actors/lookups/servers/server_requests.hpp"
#include "dns/recursion.hpp"

namespace praetor::actors {
namespace {

struct pending_question {
  pending_question(remote_question&& query,
                   caf::typed_response_promise<remote_packet> response)
      : question(std::move(query)), promise(std::move(response)) {}

  remote_question question;
  caf::typed_response_promise<remote_packet> promise;
};

void send_question(server_client_ptr self,
                   const server_client_state::job_ptr& job,
                   pending_question& query) {
  auto terms = terms_for(self->state, *job);
  terms.service = query.question.service;
  seal(query.question, terms);
  auto done = [=, &query](remote_packet& reply) {
    const auto now = self->state.time->now();
    const bool was_refused = is_refused(reply);
    unseal(reply);
    if (was_refused ||
        !accept_facts(self, *job, query.question.token, reply.facts))
      return hold_refused(self, job, no_leader());
    if (reply.bytes.empty())
      return job->give_up(no_reachable_server({}));
    if (self->state.store && dns::is_settled(reply.bytes))
      self->state.selector.on_success(now);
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
  job->plan = query.question.plan;
  job->plan.refusal_wait = refused_dns_wait;
  begin_job(
      self, true,
      [=](const server_client_state::job_ptr& sent) {
        send_question(self, sent, *owner);
      },
      [&query, &takes_copy = job->takes_copy](const error&) {
        query.promise.deliver(remote_packet{{}, {.is_outage = takes_copy}});
      },
      client_at("dns"), true, job);
  return promise;
}

} // namespace praetor::actors
