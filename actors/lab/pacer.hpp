#pragma once

// Ties a cluster's virtual time to real time, and serves sockets while it waits
// for the next event. One thread does both, so nothing in a lab needs a lock.

#include "actors/runtime/loop.hpp"
#include "actors/sim/timeline.hpp"

namespace praetor::actors::lab {

/// Events that are due within so much real time happen at once: the kernel
/// waits for sockets in whole milliseconds.
inline constexpr span pace_lead_max = std::chrono::milliseconds(1);
/// A cluster that is further behind does not catch up; its time runs slower.
inline constexpr span pace_lag_max = std::chrono::milliseconds(20);
/// Sockets are looked at so often while events follow one another.
inline constexpr span poll_interval = std::chrono::microseconds(200);

class pacer {
public:
  pacer(io::loop& on, const sim::timeline& time, double speed);

  /// True if an event of that time may happen now. Otherwise sockets were
  /// served, which may have added earlier events.
  bool reach(instant next);
  /// When something that comes from outside now enters the cluster.
  instant arrival() const;
  /// Up to that time, nothing is waited for.
  void hurry(instant until) { hurries_until_ = until; }

  /// From the present moment on.
  void set_speed(double speed);

  io::loop& loop() { return loop_; }
  /// Called after each look at the sockets.
  std::function<void()> on_turn = [] {};

private:
  instant paced(instant real) const;

  io::loop& loop_;
  const sim::timeline& time_;
  double speed_;
  instant real_start_; // at which virtual time was `start_`
  instant start_;
  instant polled_{};
  instant hurries_until_{};
};

} // namespace praetor::actors::lab
