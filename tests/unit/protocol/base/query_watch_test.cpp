#include "protocol/base/query_watch.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace praetor::query_watch_test {

using namespace std::chrono_literals;

static_assert(!std::is_default_constructible_v<query_watch>);

struct watch_fixture {
  std::vector<job_status> reports;
  query_watch watch{
      "job",
      {.interval = 1s, .poll_interval = 9s, .retry = 2s, .retry_max = 5s},
      [this](const job_status& job) { reports.push_back(job); }};
};

TEST_CASE_FIXTURE(watch_fixture, "a query watch blocks on the latest index") {
  CHECK(watch.target("/a") == "/a?index=0");
  CHECK(watch.on_success(7) == 1s);
  CHECK(watch.target("/a?b") == "/a?b&index=7");
  watch.on_success(3);
  CHECK(watch.index() == 3);
  CHECK(watch.on_success(0, "ab") == 1s);
  CHECK(watch.target("/a") == "/a?hash=ab");
  CHECK(watch.on_success(0) == 9s);
}

TEST_CASE_FIXTURE(watch_fixture,
                  "a query watch reports failures and backs off") {
  watch.on_success(7);
  CHECK(watch.on_failure(bad_input("x")) == 2s);
  CHECK_FALSE(watch.blocks());
  CHECK(reports.back().is_new_error);
  CHECK(watch.on_failure(bad_input("x")) == 4s);
  CHECK_FALSE(reports.back().is_new_error);
  CHECK(watch.on_failure(bad_input("y")) == 5s);
  watch.on_success(8);
  CHECK(watch.on_failure(bad_input("y")) == 2s);
  CHECK(reports.back().is_new_error);
  CHECK(reports.back().name == "job");
  CHECK(reports.size() == 6);
  watch.on_failure(bad_input("undecodable"), 9);
  CHECK(watch.target("/a") == "/a?index=9");
}

} // namespace praetor::query_watch_test
