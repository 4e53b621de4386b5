#include "actors/agent/run_marker.hpp"

#include "tests/support/scratch.hpp"

#include <doctest/doctest.h>

#include <fstream>

namespace praetor::actors::run_marker_test {

using namespace std::chrono_literals;

TEST_CASE("an agent has run recently until the limit or a reboot") {
  const tests::scratch data;
  CHECK_FALSE(has_run_recently(data.path(), {"a", 100}, 1min));
  REQUIRE(write_run_marker(data.path(), {"a", 1'000'000}));
  REQUIRE(write_run_marker(data.path(), {"a", 100}));
  CHECK(has_run_recently(data.path(), {"a", 165}, 1min));
  CHECK_FALSE(has_run_recently(data.path(), {"a", 166}, 1min));
  CHECK_FALSE(has_run_recently(data.path(), {"b", 101}, 1min));
  CHECK_FALSE(has_run_recently(data.path(), {"a", 101}, 0s));
  for (const auto* damaged : {"", "a", "a x", "a -9223372036854775807"}) {
    std::ofstream(data.path() + "/running") << damaged;
    CHECK_FALSE(has_run_recently(data.path(), {"a", 101}, 1min));
  }
}

} // namespace praetor::actors::run_marker_test
