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

  [[gnu::flatten]] void at(instant when, work what) {
    if (free_.empty()) {
      free_.push_back(works_.size());
      works_.emplace_back();
    }
    works_[free_.back()].swap(what);
    auto& heap = when - now_ < soon_max ? soon_ : later_;
    heap.push_back({std::max(when, now_), next_++, free_.back()});
    free_.pop_back();
    std::push_heap(heap.begin(), heap.end(), is_after());
  }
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
  [[gnu::flatten]] void run_one() {
    PRAETOR_ASSERT(next() <= now_);
    auto& heap = is_next_soon() ? soon_ : later_;
    std::pop_heap(heap.begin(), heap.end(), is_after());
    work what;
    what.swap(works_[free_.emplace_back(heap.back().place)]);
    heap.pop_back();
    what();
  }
  void clear() {
    soon_.clear();
    later_.clear();
    works_.clear();
    free_.clear();
  }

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
  std::vector<event> soon_;
  std::vector<event> later_;
  std::vector<work> works_;
  std::vector<std::size_t> free_; // places
};

} // namespace praetor::actors::sim
