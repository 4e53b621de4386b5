#pragma once

// Runs the transport's slow work, such as the public-key operations of TLS
// handshakes, on worker threads. The unit of work is a step: the processing of
// bytes that are already here. A silent peer therefore occupies no worker.

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <thread>
#include <vector>

namespace praetor::actors::io {

/// In order of priority.
enum class step_rank : std::uint8_t {
  server,  // no agent can be served until the servers have a leader
  started, // the earlier steps are wasted if the peer gives up
  fresh,
};

struct pool_step {
  /// Called just before the step starts. False drops it.
  std::function<bool()> is_wanted;
  /// The only function that is called on a worker.
  std::function<void()> run;
  std::function<void()> done;
};

/// Belongs to one thread, on which `post` must run its argument later. The
/// workers start on demand.
class step_pool {
public:
  using poster = std::function<void(std::function<void()>)>;
  using ticket = std::pair<step_rank, std::int64_t>;

  /// Enough to occupy a worker until the owner's next turn.
  static constexpr std::size_t steps_per_worker = 2;

  step_pool(std::size_t workers_max, poster post)
      : workers_max_(workers_max), post_(std::move(post)) {}
  ~step_pool() { stop(); }
  step_pool(const step_pool&) = delete;
  step_pool& operator=(const step_pool&) = delete;

  /// Only queues the step; see `dispatch`.
  ticket add(step_rank rank, pool_step step);
  /// Has no effect on a step that has started.
  void cancel(ticket step) { waiting_.erase(step); }
  /// Starts as many waiting steps as the workers can take.
  void dispatch();
  /// Joins the workers and drops all steps.
  void stop();

private:
  void work();
  void finish(ticket step);

  std::size_t workers_max_;
  poster post_;
  std::int64_t added_ = 0;
  std::map<ticket, pool_step> waiting_;
  std::map<ticket, pool_step> running_;
  std::vector<std::thread> workers_;

  std::mutex mutex_; // guards what follows
  std::condition_variable changed_;
  std::deque<std::pair<ticket, const pool_step*>> jobs_; // in `running_`
  bool is_stopped_ = false;
};

} // namespace praetor::actors::io
