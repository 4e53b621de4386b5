#pragma once

// The clock and the disk's health of a real agent in a lab, in memory that both
// processes share. The lab writes them, and the agent reads them in place of
// its machine's. No other agent has one.

#include "protocol/base/time.hpp"
#include "protocol/base/wall_time.hpp"

#include <algorithm>
#include <array>
#include <atomic>

namespace praetor::actors {

struct lab_machine {
  /// A clock may leap while a loop sleeps, so it sleeps no longer.
  static constexpr span sleep_max = std::chrono::milliseconds(10);
  /// Time is not hastened while an agent is later with a timer.
  static constexpr span lateness_max = std::chrono::milliseconds(40);
  /// An agent that is later than this gets no processor, and would soon pass
  /// for dead.
  static constexpr span lateness_of_stalled = std::chrono::milliseconds(80);
  /// Time does not stop for it: it may never come back.
  static constexpr double speed_of_stalled = 0.05;
  /// No agent keeps up with this, so time runs as fast as they can.
  static constexpr double full_speed = 1000;

  // -- written by the lab
  std::atomic<instant> now;
  std::atomic<wall_ns> wall;
  std::atomic<double> speed = 1; // the most that `now` may have
  std::atomic<bool> is_disk_full = false;
  std::atomic<bool> do_syncs_fail = false;
  std::atomic<span> sync_time;
  /// The agent calls other nodes from this IPv4 address, in the network's order
  /// of bytes, and the lab knows it by that.
  std::uint32_t address = 0;

  // -- written by the agent
  std::atomic<std::size_t> loops = 0;
  std::array<std::atomic<instant>, 8> due; // the next timer of each loop

  /// How long to sleep in real time for a timer that is due after `wait`.
  span real_wait(span wait) const {
    return std::chrono::ceil<span>(std::min<std::chrono::duration<double>>(
        wait / speed.load(), sleep_max));
  }

  /// How fast the lab's time may run for this agent, so that a busy machine
  /// does not look like a fault. An agent without timers is starting.
  double speed_max() const {
    auto first = instant::max();
    for (auto& one : due)
      first = std::min(first, one.load());
    if (first == instant::max())
      return 1;
    auto lateness = now.load() - first;
    return lateness > lateness_of_stalled ? speed_of_stalled
           : lateness > lateness_max      ? 1
                                          : full_speed;
  }

  /// Before an agent starts.
  void forget_agent() {
    loops = 0;
    std::ranges::fill(due, instant::max());
  }
};

// Locks would not reach the other process.
static_assert(std::atomic<instant>::is_always_lock_free);
static_assert(std::atomic<double>::is_always_lock_free);

/// Null outside a lab. It is set before the agent has threads.
inline lab_machine* own_lab_machine = nullptr;

} // namespace praetor::actors
