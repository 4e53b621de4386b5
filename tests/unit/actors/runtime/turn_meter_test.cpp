#include "actors/runtime/turn_meter.hpp"

#include <doctest/doctest.h>

namespace turn_meter_test {

using namespace praetor;
using namespace std::chrono_literals;
using actors::io::turn_meter;

TEST_CASE("the longest turn is that of the last interval or of this one") {
  turn_meter turns;
  turns.note(5ms, instant{100s});
  turns.note(1ms, instant{101s});
  CHECK(turns.longest(instant{101s}) == 5ms);
  turns.note(2ms, instant{111s});
  CHECK(turns.longest(instant{111s}) == 5ms);
  turns.note(1ms, instant{122s});
  CHECK(turns.longest(instant{122s}) == 2ms);
}

TEST_CASE("a loop that rests has no long turns") {
  turn_meter turns;
  CHECK(turns.longest(instant{100s}) == span{});
  turns.note(5ms, instant{100s});
  CHECK(turns.longest(instant{121s}) == span{});
  turns.note(1ms, instant{130s});
  CHECK(turns.longest(instant{130s}) == 1ms);
}

} // namespace turn_meter_test
