#pragma once

// What all probes on a libuv loop have in common: one result by callback, a
// timeout, and an end at any time. A run owns itself until libuv has closed
// the last of its handles; the `probe` that callers hold only cancels it.
// Everything here is used on the loop's thread alone.

#include "actors/runtime/timer_units.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/base/fair/client_id.hpp"
#include "protocol/base/time.hpp"
#include "protocol/health/check.hpp"

#include <uv.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace praetor::io {

/// Called once, from the loop, never from within the starting call. It may
/// destroy the probe, and whatever else it likes.
using probe_callback = std::function<void(health::probe_result)>;

/// Nothing for a family other than IPv4 and IPv6.
std::optional<health::tcp_address> tcp_address_of(const sockaddr& address);

/// Learns what a probe costs. It must not cancel the probe.
struct probe_observer {
  /// The memory for the target's response has grown. Returning false refuses
  /// the memory, and the probe then reports no result.
  std::function<bool(std::size_t bytes)> on_buffering = [](std::size_t) {
    return true;
  };
  std::function<void(span)> on_work = [](span) {};
  client_id client{}; // takes turns with others for work outside the loop
};

class probe_run : public std::enable_shared_from_this<probe_run> {
public:
  probe_run(const probe_run&) = delete;
  probe_run& operator=(const probe_run&) = delete;
  virtual ~probe_run() = default;

  /// Begins in the next turn of the loop.
  void start();

  /// Ends without a result; harmless when the run is over.
  void cancel();

  probe_observer observer;

  /// Reports the time from its construction until its end or the run's end.
  class timed_step {
  public:
    explicit timed_step(probe_run* run);
    timed_step(const timed_step&) = delete;
    timed_step& operator=(const timed_step&) = delete;
    ~timed_step();

  private:
    probe_run* run_; // may be null
  };

protected:
  probe_run(uv_loop_t* loop, span timeout, probe_callback done);

  virtual void begin() = 0;
  virtual void on_timeout() = 0;
  /// Stops what goes on and closes handles. Called exactly once.
  virtual void release() = 0;

  uv_loop_t* loop() const { return loop_; }
  span timeout() const { return timeout_; }
  bool is_over() const { return is_over_; }

  /// Returns false if the observer refuses the memory.
  bool report_buffered(std::size_t bytes) {
    if (is_over_ || observer.on_buffering(bytes))
      return true;
    done_ = nullptr;
    return false;
  }

  /// Adds the address to `probe_result::dialed`.
  void note_dial(const sockaddr& address);

  /// Ends with a result. What comes after it is ignored.
  void finish(health::probe_result found);
  /// Critical, for this reason.
  virtual void fail(std::string output);

  /// Something of libuv's that points to this run exists, or no longer does.
  void hold() { ++held_; }
  void drop();

private:
  static void on_timer(uv_timer_t* timer);
  void end();
  void end_step();

  uv_loop_t* loop_;
  span timeout_;
  probe_callback done_;
  health::tcp_addresses dialed_;
  uv_timer_t timer_{};
  std::shared_ptr<probe_run> self_;
  std::uint64_t step_began_ = 0; // by `uv_hrtime`; 0 outside a step
  int held_ = 0;
  bool has_begun_ = false;
  bool is_over_ = false;
};

/// A running probe. Destroying it cancels: the callback is not called any
/// more. It may outlive its run, and the loop.
class probe {
public:
  probe() = default;
  explicit probe(std::shared_ptr<probe_run> run) : run_(std::move(run)) {}
  probe(probe&&) = default;
  probe& operator=(probe&& other);
  ~probe() { cancel(); }

  void cancel();
  void observe(probe_observer observer) {
    if (auto run = run_.lock())
      run->observer = std::move(observer);
  }

private:
  std::weak_ptr<probe_run> run_;
};

/// The last bytes of an output whose size nobody knows.
class output_tail {
public:
  explicit output_tail(int size_max)
      : size_max_(static_cast<std::size_t>(size_max)) {
    PRAETOR_ASSERT(size_max > 0);
  }

  void append(std::string_view bytes);
  void clear();
  std::uint64_t total() const { return total_; }
  std::string_view last() const;

private:
  std::size_t size_max_;
  std::uint64_t total_ = 0;
  std::string bytes_;
};

} // namespace praetor::io
