#include "actors/runtime/blocking_worker.hpp"

#include "actors/runtime/caf/ask.hpp"

#include <caf/actor_system.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_event_based_actor.hpp>

namespace praetor::actors {

struct blocking_job {
  std::function<void()> run;
};

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::blocking_job)

namespace praetor::actors {
namespace {

using job_runner_actor =
    caf::typed_actor<caf::replies_to<blocking_job>::with<bool>>;

job_runner_actor::behavior_type job_runner() {
  return {[](const blocking_job& job) {
    job.run();
    return true;
  }};
}

} // namespace

void blocking_worker::post(caf::scheduled_actor* self,
                           std::function<void()> job,
                           const std::function<void()>& done) {
  if (!thread_)
    thread_ = caf::actor_cast<caf::strong_actor_ptr>(
        self->system().spawn<caf::detached>(job_runner));
  request(self, caf::actor_cast<job_runner_actor>(thread_),
          blocking_job{std::move(job)})
      .then([done](bool) { done(); }, [done](caf::error&) { done(); });
}

} // namespace praetor::actors
