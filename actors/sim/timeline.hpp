#pragma once

// The event queue and virtual time of a simulated cluster. Events of the same
// time happen in the order in which they were added.

#include "protocol/base/assert.hpp"
#include "protocol/base/time.hpp"

#include <algorithm>
#include <functional>
#include <vector>

namespace praetor::actors::sim {

/// Time begins at one hour, so that zero is never a valid instant.
inline constexpr instant time_begins{std::chrono::hours(1)};

class timeline {
public:
  using work = std::function<void()>;

  instant now() const { return now_; }

  void at(instant when, work what) {
    if (free_.empty()) {
      free_.push_back(works_.size());
      works_.emplace_back();
    }
    works_[free_.back()].swap(what);
    events_.push_back({std::max(when, now_), next_++, free_.back()});
    free_.pop_back();
    std::push_heap(events_.begin(), events_.end(), later());
  }
  void after(span delay, work what) { at(now_ + delay, std::move(what)); }

  /// The time of the next event; `instant::max()` when there is none.
  instant next() const {
    return events_.empty() ? instant::max() : events_.front().when;
  }
  /// Moves time on, but not beyond the next event.
  void move_to(instant when) {
    PRAETOR_ASSERT(when >= now_ && when <= next());
    now_ = when;
  }
  /// Runs the next event, which must be due.
  void run_one() {
    PRAETOR_ASSERT(!events_.empty() && next() <= now_);
    std::pop_heap(events_.begin(), events_.end(), later());
    work what;
    what.swap(works_[free_.emplace_back(events_.back().place)]);
    events_.pop_back();
    what();
  }
  void clear() {
    events_.clear();
    works_.clear();
    free_.clear();
  }

private:
  struct event {
    instant when;
    std::uint64_t order = 0;
    std::size_t place = 0; // in `works_`, so that the heap moves only numbers
  };
  struct later {
    bool operator()(const event& a, const event& b) const {
      return a.when != b.when ? a.when > b.when : a.order > b.order;
    }
  };

  instant now_ = time_begins;
  std::uint64_t next_ = 0;
  std::vector<event> events_;
  std::vector<work> works_;
  std::vector<std::size_t> free_; // places
};

} // namespace praetor::actors::sim
