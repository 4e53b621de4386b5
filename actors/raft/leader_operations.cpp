// Operators' requests about the Raft configuration, on their way to the leader.

#include "actors/raft/leader_requests.hpp"

namespace praetor::actors {
namespace {

// A request that only the leader's Raft peer can carry out.
template <class Answer>
struct leader_question {
  caf::message what;
  instant until;
  caf::typed_response_promise<Answer> promise;
};

error failure_of(const cluster_view& answer) {
  return answer.failure;
}
error failure_of(const error& answer) {
  return answer;
}
void refuse(leader_question<cluster_view>& job, error why) {
  job.promise.deliver(cluster_view{std::move(why), {}});
}
void refuse(leader_question<error>& job, error why) {
  job.promise.deliver(std::move(why));
}

template <class Answer>
void send_question(leader_client_ptr self,
                   const std::shared_ptr<leader_question<Answer>>& job) {
  auto& state = self->state;
  // What stands in the way passes soon, such as another change of members.
  auto wait = [=](const error& why) {
    hold(self, {job->until, [=] { send_question(self, job); },
                [=](const error&) { refuse(*job, why); }});
  };
  auto whom = leader(state, state.raft, &leader_client_state::neighbour::raft);
  if (!whom)
    return wait(no_leader());
  self->request(caf::actor_cast<caf::actor>(whom), caf::infinite, job->what)
      .then(
          [=](const Answer& answer) {
            auto why = failure_of(answer);
            if (why.code == errc::no_leader || why.code == errc::unavailable)
              wait(why);
            else
              job->promise.deliver(answer);
          },
          [=](caf::error& why) {
            if (never_left(why))
              return wait(no_leader());
            refuse(*job, fail(errc::in_doubt, "the connection to the leader "
                                              "was lost before it responded"));
          });
}

template <class Answer>
caf::typed_response_promise<Answer> ask_leader(leader_client_ptr self,
                                               caf::message what) {
  auto job = std::make_shared<leader_question<Answer>>();
  job->what = std::move(what);
  job->until = wait_end(self->state);
  job->promise = self->make_response_promise<Answer>();
  send_question(self, job);
  return job->promise;
}

} // namespace

caf::result<cluster_view> ask_members(leader_client_ptr self, bool stale) {
  if (stale)
    return self->delegate(self->state.raft, at::members::value, true);
  return ask_leader<cluster_view>(self,
                                  caf::make_message(at::members::value, false));
}

caf::typed_response_promise<error> command_leader(leader_client_ptr self,
                                                  caf::message command) {
  return ask_leader<error>(self, std::move(command));
}

} // namespace praetor::actors
