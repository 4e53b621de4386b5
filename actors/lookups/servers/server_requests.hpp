#pragma once

// How the parts of `server_client` send a request.

#include "actors/lookups/servers/server_client.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/runtime/wake_batch.hpp"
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

/// Whether the server has not executed a request that `lacks_leader`.
template <class Reply>
bool was_declined(const Reply& reply) {
  return reply.failure.code == errc::no_leader;
}

inline bool was_declined(const remote_packet& reply) {
  return is_refused(reply);
}

/// An urgent request takes a connection of its own if the usual one is busy.
template <class Handle>
Handle receiver_for(server_client_state& state,
                    const server_client_state::job& job,
                    Handle server_client_state::server::*which) {
  constexpr std::size_t busy_bytes_min = std::size_t{32} << 10;
  const auto& server = state.chosen();
  if (!job.is_urgent || server.body_bytes < busy_bytes_min)
    return server.*which;
  return caf::actor_cast<Handle>(state.carrier->reach(
      server.address,
      std::is_same_v<Handle, rpc_server_actor> ? rpc_server_name
                                               : cluster_client_name,
      io::priority::control));
}

/// Sends the message to an actor of the chosen server.
template <class Reply, class Handle, class F, class... Ts>
void ask_first_server(server_client_ptr self,
                      const server_client_state::job_ptr& job,
                      Handle server_client_state::server::*which, F done,
                      const Ts&... what) {
  auto id = self->state.selector.chosen();
  auto receiver = receiver_for(self->state, *job, which);
  auto serial = track_attempt(self, job);
  io::wake_batch::note_other_thread(); // the loop may poll for the reply
  auto pending = [&] {
    if constexpr ((std::is_same_v<Ts, caf::message> && ...))
      return request_kept<Reply>(self, receiver, what...);
    else
      return request(self, receiver, what...);
  }();
  pending.then_take(
      [=, done = std::move(done)](Reply& reply) mutable {
        if (!settle_attempt(self->state, serial))
          return;
        self->state.selector.on_response(id, self->state.time->now());
        if (lacks_leader(reply))
          on_refusal(self, id, job->requires_current && was_declined(reply));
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
