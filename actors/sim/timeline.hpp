#pragma once

// The event queue and virtual time of a simulated cluster. Events of the same
// time happen in the order in which they were added.

#include "protocol/base/assert.hpp"
#include "protocol/base/time.hpp"

#include <functional>
#include <utility>
#include <vector>

namespace praetor::actors::sim {

/// Time begins at one hour, so that zero is never a valid instant.
inline constexpr instant time_begins{std::chrono::hours(1)};

class timeline {
public:
  using work = std::function<void()>;

  instant now() const { return now_; }

  void at(instant when, work what);
  void after(span delay, work what) { at(now_ + delay, std::move(what)); }

  /// The time of the next event; `instant::max()` when there is none.
  instant next() const {
    auto& heap = is_next_soon() ? soon_ : later_;
    return heap.empty() ? instant::max() : heap.front().when;
  }
  /// Moves time on, but not beyond the next event.
  void move_to(instant when) {
    PRAETOR_ASSERT(when >= now_ && when <= next());
    now_ = when;
  }
  /// Runs the next event, which must be due.
  void run_one();

  /// The timers of nodes lie beside this queue. Whoever changes them, or which
  /// of them may fire, says so.
  void note_timers_changed() { have_timers_changed_ = true; }
  bool take_timers_changed() {
    return std::exchange(have_timers_changed_, false);
  }

  void clear();

private:
  struct event {
    instant when;
    std::uint64_t order = 0;
    std::size_t place = 0; // in `works_`, so that the heap moves only numbers
  };
  struct is_after {
    bool operator()(const event& a, const event& b) const {
      return a.when != b.when ? a.when > b.when : a.order > b.order;
    }
  };

  // Most events are messages, which arrive soon. Their heap stays small without
  // the many timeouts.
  static constexpr span soon_max = std::chrono::milliseconds(50);
  bool is_next_soon() const {
    return !soon_.empty() &&
           (later_.empty() || is_after()(later_.front(), soon_.front()));
  }

  instant now_ = time_begins;
  std::uint64_t next_ = 0;
  bool have_timers_changed_ = true;
  std::vector<event> soon_;
  std::vector<event> later_;
  std::vector<work> works_;
  std::vector<std::size_t> free_; // places
};

} // namespace praetor::actors::sim
