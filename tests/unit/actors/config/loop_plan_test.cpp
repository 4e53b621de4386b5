#include "actors/config/loop_plan.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {

TEST_CASE("by default there is a loop per core, up to the limit") {
  CHECK(plan_loops({}, {.cores = 1}).count == 1);
  CHECK(plan_loops({}, {.cores = 2}).count == 2);
  CHECK(plan_loops({}, {.cores = 2}).for_few == 1);
  CHECK(plan_loops({}, {.cores = 64}).count == 4);
  CHECK(plan_loops({}, {.cores = 64}).for_few == 4);
}

TEST_CASE("by default loops poll only with several cores and no quota") {
  CHECK(plan_loops({}, {.cores = 2}).polls);
  CHECK_FALSE(plan_loops({}, {.cores = 1}).polls);
  CHECK_FALSE(plan_loops({}, {.cores = 2, .has_quota = true}).polls);
}

TEST_CASE("the performance settings override the CPU budget") {
  auto plan =
      plan_loops({.event_loops = 3, .busy_polling = true}, {.cores = 1});
  CHECK(plan.count == 3);
  CHECK(plan.for_few == 3);
  CHECK(plan.polls);
  CHECK_FALSE(plan_loops({.busy_polling = false}, {.cores = 8}).polls);
}

TEST_CASE("PRAETOR_LOOPS is clamped to the supported range") {
  CHECK(parse_event_loops("") == 0);
  CHECK(parse_event_loops("0") == 1);
  CHECK(parse_event_loops("2") == 2);
  CHECK(parse_event_loops("99999999999999999999") == 4);
}

} // namespace praetor::actors
