#pragma once

// Runs the public-key operations of TLS handshakes on worker threads. The unit
// of work is a step: the processing of bytes that have already arrived. A peer
// that stays silent therefore occupies no worker.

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
enum class handshake_rank : std::uint8_t {
  server,  // no agent can be served until the servers have a leader
  started, // the earlier steps are wasted if the peer gives up
  fresh,
};

struct handshake_step {
  /// Called just before the step starts. False drops it.
  std::function<bool()> is_wanted;
  /// The only function that is called on a worker.
  std::function<void()> run;
  std::function<void()> done;
};

/// Belongs to one thread, on which `post` must run its argument later. The
/// workers start on demand.
class handshake_pool {
public:
  using poster = std::function<void(std::function<void()>)>;
  using ticket = std::pair<handshake_rank, std::int64_t>;

  /// Enough to occupy a worker until the owner's next turn.
  static constexpr std::size_t steps_per_worker = 2;

  handshake_pool(std::size_t workers_max, poster post)
      : workers_max_(workers_max), post_(std::move(post)) {}
  ~handshake_pool() { stop(); }
  handshake_pool(const handshake_pool&) = delete;
  handshake_pool& operator=(const handshake_pool&) = delete;

  /// Only queues the step; see `dispatch`.
  ticket add(handshake_rank rank, handshake_step step);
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
  std::map<ticket, handshake_step> waiting_;
  std::map<ticket, handshake_step> running_;
  std::vector<std::thread> workers_;

  std::mutex mutex_; // guards what follows
  std::condition_variable changed_;
  std::deque<std::pair<ticket, const handshake_step*>> jobs_; // in `running_`
  bool is_stopped_ = false;
};

} // namespace praetor::actors::io
