#pragma once

#include "protocol/base/result.hpp"

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include <functional>
#include <memory>

namespace praetor::actors {

/// Runs an actor's blocking jobs in order on a dedicated thread, which starts
/// with the first job and ends after this object does.
class blocking_worker {
public:
  /// `job` must not touch the actor's state. `done` runs in the actor.
  template <class T>
  void run(caf::scheduled_actor* self, std::function<result<T>()> job,
           std::function<void(const result<T>&)> done) {
    auto outcome = std::make_shared<result<T>>(
        fail(errc::unavailable, "the agent is shutting down"));
    post(
        self, [outcome, job = std::move(job)] { *outcome = job(); },
        [outcome, done = std::move(done)] { done(*outcome); });
  }

private:
  void post(caf::scheduled_actor* self, std::function<void()> job,
            const std::function<void()>& done);

  caf::strong_actor_ptr thread_;
};

} // namespace praetor::actors
