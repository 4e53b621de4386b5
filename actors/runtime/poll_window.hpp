#pragma once

// Decides whether a loop polls for a moment before it sleeps. On a virtual
// machine, waking a thread takes some 50 microseconds, and a write wakes seven.
// A loop polls only while that has paid of late, so an idle one rarely does.

#include "protocol/base/time.hpp"

#include <algorithm>
#include <array>

namespace praetor::actors::io {

class poll_window {
public:
  /// What a loop waits for after its work.
  enum class awaited : std::uint8_t {
    anything, // polls for as long as sleeping and waking would take
    answer,   // of another thread; polls for as long as a fast disk takes
  };
  static constexpr std::array<span, 2> lengths = {
      std::chrono::microseconds(50), std::chrono::microseconds(300)};
  /// After each poll in vain, twice as many chances are left out, up to these.
  static constexpr unsigned skips_max = 64;
  /// A poll that let others run and was back this late has found the machine
  /// busy. A sleeping thread would have been back sooner, so none is made for
  /// `busy_factor` times as long.
  static constexpr span late = std::chrono::milliseconds(1);
  static constexpr int busy_factor = 100;
  static constexpr span pause_max = std::chrono::seconds(1);

  bool is_open() const { return is_open_; }
  /// Whether the machine was found busy of late.
  bool is_paused(instant now) const { return now < paused_until_; }

  /// The loop has worked, which ends a window with success, and may open one.
  void on_work(instant now, awaited next) {
    if (is_open_)
      habit_of(awaited_).skips = 0;
    awaited_ = next;
    auto& habit = habit_of(next);
    is_open_ = habit.skips_left == 0 && !is_paused(now);
    habit.skips_left -= std::min(habit.skips_left, 1u);
    end_ = now + lengths[static_cast<std::size_t>(next)];
  }

  /// The loop has let others run from `since` to `now`. A window that has ended
  /// by then was in vain.
  void on_yield(instant since, instant now) {
    if (now - since >= late)
      paused_until_ = now + std::min((now - since) * busy_factor, pause_max);
    if (!is_open_ || now < end_)
      return;
    is_open_ = false;
    auto& habit = habit_of(awaited_);
    habit.skips_left = habit.skips;
    habit.skips = std::clamp(2 * habit.skips, 1u, skips_max);
  }

private:
  struct habit {
    unsigned skips = 0; // after the next poll in vain
    unsigned skips_left = 0;
  };
  habit& habit_of(awaited what) {
    return habits_[static_cast<std::size_t>(what)];
  }

  std::array<habit, 2> habits_{};
  awaited awaited_ = awaited::anything;
  bool is_open_ = false;
  instant end_{};
  instant paused_until_{};
};

} // namespace praetor::actors::io
