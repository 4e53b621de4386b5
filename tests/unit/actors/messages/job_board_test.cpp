#include "actors/messages/job_board.hpp"

#include "tests/support/actor_world.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::job_board_test {

using namespace std::chrono_literals;

TEST_CASE("the job board lists a job's state until the job is destroyed") {
  tests::actor_world world;
  job_board board;
  int logged = 0;
  auto reporter = board.reporter(world.time, [&](auto&) { ++logged; });
  query_watch watch("a", {.retry = 1s}, reporter);
  auto start = world.time.now();
  watch.on_success(1);
  for (const auto* cause : {"x", "y"}) {
    world.pass(1s);
    watch.on_failure(bad_input(cause));
  }
  {
    query_watch other("b", {.retry = 1s}, reporter);
    other.on_success(1);
    CHECK(board.records().size() == 2);
  }
  REQUIRE(board.records().size() == 1);
  CHECK(board.records()[0].last_success == start);
  CHECK(board.records()[0].failing_since == start + 1s);
  CHECK(board.records()[0].last_error == "y");
  watch.on_success(2);
  CHECK_FALSE(board.records()[0].failing_since);
  CHECK(logged == 2);
}

} // namespace praetor::actors::job_board_test
