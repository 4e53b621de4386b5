#include "actors/node/trim_memory.hpp"

#include <ctime>
#include <malloc.h>
#include <utility>

namespace praetor::actors {

void give_back_memory() {
  ::malloc_trim(0);
}

bool trim_schedule::is_due(span used) {
  constexpr span busy_min = span(period) / 20;
  constexpr span resting_max = span(period) / 100;
  auto more = used - std::exchange(used_, used);
  if (looks_++ < std::size(first_looks))
    return true;
  has_worked_ = has_worked_ || more >= busy_min;
  return more <= resting_max && std::exchange(has_worked_, false);
}

span processor_time() {
  timespec used{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
  return std::chrono::seconds(used.tv_sec) + span(used.tv_nsec);
}

} // namespace praetor::actors
