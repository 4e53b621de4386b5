#include "protocol/base/stagger.hpp"

#include <doctest/doctest.h>

namespace praetor {
namespace {

TEST_CASE("a period grows by its base length when the cluster doubles") {
  const span minute = std::chrono::minutes(1);
  CHECK(scaled_period(minute, 0) == minute);
  CHECK(scaled_period(minute, 128) == minute);
  CHECK(scaled_period(minute, 129) == 2 * minute);
  CHECK(scaled_period(minute, 256) == 2 * minute);
  CHECK(scaled_period(minute, 5000) == 7 * minute);
}

} // namespace
} // namespace praetor
