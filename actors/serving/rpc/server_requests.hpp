#pragma once

// How the parts of `server_client` send a request.

#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/rpc/server_client.hpp"
#include "protocol/base/errors.hpp"

namespace praetor::actors {

void begin_job(server_client_ptr self, bool changes_nothing,
               std::function<void(const server_client_state::job_ptr&)> how,
               std::function<void(error)> give_up, client_id client = {},
               bool is_limited = true,
               const server_client_state::job_ptr& one =
                   std::make_shared<server_client_state::job>());

template <class Reply>
bool lacks_leader(const Reply& reply) {
  return reply.failure.code == errc::no_leader;
}
inline bool lacks_leader(const remote_reply& reply) {
  return reply.status == 500 && is_no_leader(reply.body);
}
inline bool lacks_leader(const remote_packet& reply) {
  return is_refused(reply);
}

// Sends the message to an actor of the first server. One that has waited for a
// leader in vain may be cut off from the other servers, and is asked last.
template <class Reply, class Handle, class F, class... Ts>
void ask_first_server(server_client_ptr self,
                      const server_client_state::job_ptr& job,
                      Handle server_client_state::server::*which, F done,
                      const Ts&... what) {
  auto& first = self->state.servers.front();
  auto id = first.id;
  auto serial = track_attempt(self, job);
  request(self, first.*which, what...)
      .then_take(
          [=, done = std::move(done)](Reply& reply) mutable {
            if (!settle_attempt(self->state, serial))
              return;
            if (lacks_leader(reply)) {
              demote(self, id);
              check_servers(self);
            }
            done(reply);
          },
          [=](caf::error& cause) {
            if (settle_attempt(self->state, serial))
              on_lost_reply(self, job, id, cause);
          });
}

caf::typed_response_promise<remote_packet>
forward_question(server_client_ptr self, remote_question&& question);

} // namespace praetor::actors
