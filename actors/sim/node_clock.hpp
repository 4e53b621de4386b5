#pragma once

#include "actors/base/clock.hpp"
#include "actors/sim/timeline.hpp"

namespace praetor::actors::sim {

/// The monotonic clock of one simulated node. It runs a little too fast or too
/// slow and may leap forward, but never goes back.
class node_clock final : public clock {
public:
  /// `reads` is what the clock shows now; monotonic clocks of different
  /// machines are unrelated.
  node_clock(timeline& truth, span reads, std::int64_t drift_ppm);

  instant now() const override;
  timer_id after(span delay, caf::strong_actor_ptr to,
                 caf::message what) override;
  void cancel(timer_id timer) override;

  void leap(span by);
  void set_drift(std::int64_t ppm);
  /// The true time at which the next timer may be due; `instant::max()` when
  /// there is none.
  instant next() {
    if (std::exchange(moved_, false))
      next_ = find_next();
    return next_;
  }
  /// Fires the timers that are due.
  void fire();
  /// Drops all timers, which releases their actors.
  void clear();

private:
  struct due {
    caf::strong_actor_ptr to;
    caf::message what;
  };

  instant find_next() const;
  void note_moved();

  timeline& truth_;
  instant set_at_; // the true time of the last leap or change of drift
  instant set_to_; // what the clock showed then
  std::int64_t drift_ppm_;
  // Actors read the clock many times in one instant.
  mutable instant read_at_ = instant::min();
  mutable instant reads_;
  timer_wheel<due> wheel_;
  bool moved_ = true; // `next_` is to be found again
  instant next_ = instant::max();
};

} // namespace praetor::actors::sim
