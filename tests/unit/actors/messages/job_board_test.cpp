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

bool has_problem(job_board& board, span time) {
  board.advance(instant(time));
  return std::ranges::any_of(board.records(), [&](const auto& job) {
    return job.is_problem(instant(time));
  });
}

TEST_CASE("a failure is a problem between its grace period and its expiry") {
  job_board board;
  job_kind kind{.name = "a", .grace = 5s, .expiry = 10s};
  board.fail(kind, "before the first tick");
  CHECK_FALSE(has_problem(board, 100s));
  CHECK(has_problem(board, 105s));
  CHECK_FALSE(has_problem(board, 110s));
  kind.must_recur = kind.is_leader_only = true;
  board.fail(kind, "once");
  CHECK_FALSE(has_problem(board, 116s));
  board.fail(kind, "twice");
  CHECK(has_problem(board, 116s));
  board.forget_leader_jobs();
  CHECK(board.records().empty());
}

TEST_CASE("a job that misses its deadline fails until it reports") {
  job_board board;
  const job_kind kind{.name = "a", .grace = {}, .expiry = 1s};
  board.expect_report(kind, 10s, "x");
  CHECK_FALSE(has_problem(board, 0s));
  CHECK(has_problem(board, 10s));
  CHECK(has_problem(board, 1h));
  board.succeed(kind, "x");
  CHECK_FALSE(has_problem(board, 2h));
}

TEST_CASE("the job board bounds instances and errors") {
  job_board board;
  for (int i = 0; i < 70; ++i)
    board.fail({.name = "a"}, std::string(600, 'x'), std::to_string(i));
  CHECK(board.records().size() == job_board::instances_max);
  CHECK(board.records()[0].last_error.size() == job_board::error_bytes_max);
}

} // namespace praetor::actors::job_board_test
