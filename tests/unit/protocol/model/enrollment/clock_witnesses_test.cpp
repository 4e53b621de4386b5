#include "protocol/model/enrollment/clock_witnesses.hpp"

#include "protocol/model/enrollment/rotation.hpp"

#include <doctest/doctest.h>

namespace praetor::model::clock_witnesses_test {

TEST_CASE("each host is one witness, until its report is old") {
  clock_witnesses clocks;
  clocks.report("a", 10, {});
  clocks.report("b", 11, {});
  for (int i = 0; i < 20; ++i)
    clocks.report("wrong", 999, {});
  CHECK(clocks.reached({}) == 11);
  CHECK(clocks.reached(instant() + std::chrono::hours(1)) == 0);
}

TEST_CASE("an expiring CA is rotated only if two clocks agree") {
  CHECK(automatic_rotation({}, {100, 100, 100})->ca);
  CHECK(!automatic_rotation({}, {100, 99, 100})->ca);
  CHECK(!automatic_rotation({}, {100, 100, 99}));
}

} // namespace praetor::model::clock_witnesses_test
