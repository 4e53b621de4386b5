#include "actors/node/trim_memory.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {

TEST_CASE("memory is given back after the start, and once after much work") {
  trim_schedule trims;
  span used{};
  std::string due;
  for (int ms : {500, 1, 1, 50, 1, 900, 900, 50, 1, 1, 200, 1})
    due += trims.is_due(used += std::chrono::milliseconds(ms)) ? 'x' : '-';
  CHECK(due == "xx------x--x");
}

} // namespace praetor::actors
