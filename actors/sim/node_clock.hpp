#pragma once

#include "actors/base/clock.hpp"

namespace praetor::actors::sim {

/// The monotonic clock of one simulated node. It runs a little too fast or too
/// slow and may leap forward, but never goes back.
class node_clock final : public clock {
public:
  /// `reads` is what the clock shows at the start; monotonic clocks of
  /// different machines are unrelated.
  node_clock(instant start, span reads, std::int64_t drift_ppm);

  instant now() const override { return shows_; }
  timer_id after(span delay, caf::strong_actor_ptr to,
                 caf::message what) override;
  void cancel(timer_id timer) override;

  /// Moves true time on to `when`.
  void move_to(instant when);
  /// The same in equal steps, of which each rounds its drift.
  void move_by(span step, std::int64_t steps);
  void leap(span by);
  void set_drift(std::int64_t ppm) { drift_ppm_ = ppm; }
  /// The true time at which the next timer may be due; `instant::max()` when
  /// there is none.
  instant next();
  /// Fires the timers that are due.
  void fire();
  /// Drops all timers, which releases their actors.
  void clear();

private:
  struct due {
    caf::strong_actor_ptr to;
    caf::message what;
  };

  instant true_time_;
  instant shows_;
  std::int64_t drift_ppm_;
  timer_wheel<due> wheel_;
  bool moved_ = true; // `next_` is to be found again
  instant next_ = instant::max();
};

} // namespace praetor::actors::sim
