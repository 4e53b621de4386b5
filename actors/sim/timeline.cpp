#include "actors/sim/timeline.hpp"

#include <algorithm>

namespace praetor::actors::sim {

void timeline::at(instant when, work what) {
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

void timeline::run_one() {
  PRAETOR_ASSERT(next() <= now_);
  auto& heap = is_next_soon() ? soon_ : later_;
  std::pop_heap(heap.begin(), heap.end(), is_after());
  work what;
  what.swap(works_[free_.emplace_back(heap.back().place)]);
  heap.pop_back();
  what();
}

void timeline::clear() {
  soon_.clear();
  later_.clear();
  works_.clear();
  free_.clear();
}

} // namespace praetor::actors::sim
