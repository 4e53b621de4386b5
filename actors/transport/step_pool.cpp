#include "actors/transport/step_pool.hpp"

#include <pthread.h>
#include <utility>

namespace praetor::actors::io {

// Fresh handshakes start newest first. In arrival order, a long queue would
// reach each one just as its peer gives up, and none would ever complete.
step_pool::ticket step_pool::add(step_rank rank, pool_step step) {
  ++added_;
  const ticket position{rank, rank == step_rank::fresh ? -added_ : added_};
  waiting_.emplace(position, std::move(step));
  return position;
}

void step_pool::dispatch() {
  while (!waiting_.empty() &&
         running_.size() < workers_max_ * steps_per_worker) {
    auto next = waiting_.extract(waiting_.begin());
    if (!next.mapped().is_wanted())
      continue;
    auto started = running_.insert(std::move(next)).position;
    if (workers_.size() < workers_max_ && workers_.size() < running_.size())
      workers_.emplace_back([this] { work(); });
    const std::scoped_lock lock(mutex_);
    jobs_.emplace_back(started->first, &started->second);
    changed_.notify_one();
  }
}

void step_pool::work() {
  pthread_setname_np(pthread_self(), "praetor-link");
  for (;;) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return is_stopped_ || !jobs_.empty(); });
    if (is_stopped_)
      return;
    auto job = jobs_.front();
    jobs_.pop_front();
    lock.unlock();
    job.second->run();
    post_([this, step = job.first] { finish(step); });
  }
}

void step_pool::finish(ticket step) {
  if (auto finished = running_.extract(step))
    finished.mapped().done();
}

void step_pool::stop() {
  {
    const std::scoped_lock lock(mutex_);
    is_stopped_ = true;
    changed_.notify_all();
  }
  for (auto& worker : std::exchange(workers_, {}))
    worker.join();
  waiting_.clear();
  running_.clear();
}

} // namespace praetor::actors::io
