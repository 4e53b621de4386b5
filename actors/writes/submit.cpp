#include "actors/writes/submit.hpp"

#include <caf/actor_system.hpp>

namespace praetor::actors {
namespace {

template <class Receiver, class Verb>
void submit_to(caf::scheduled_actor* self, const Receiver& receiver, Verb verb,
               result<proposal>& write, outcome_handler& done,
               on_failure& lost) {
  if (!write)
    return done({.failure = write.failure()});
  if (!lost)
    lost = [self, done](caf::error& cause) {
      done({.failure = fail(errc::in_doubt, self->system().render(cause))});
    };
  request(self, receiver, verb, *std::move(write))
      .then(std::move(done), std::move(lost));
}

} // namespace

void submit(caf::scheduled_actor* self, const cluster_client_actor& cluster,
            result<proposal> write, outcome_handler done, on_failure lost) {
  if (write && write->needs_leader_check)
    submit_to(self, cluster, at::lock::value, write, done, lost);
  else
    submit_to(self, cluster, at::propose::value, write, done, lost);
}

void submit(caf::scheduled_actor* self, const raft_peer_actor& raft,
            result<proposal> write, outcome_handler done, on_failure lost) {
  PRAETOR_ASSERT(!write || !write->needs_leader_check);
  submit_to(self, raft, at::propose::value, write, done, lost);
}

} // namespace praetor::actors
