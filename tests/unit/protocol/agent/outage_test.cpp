#include "protocol/agent/write_budget.hpp"

#include <doctest/doctest.h>

namespace outage_test {

using namespace praetor;
using namespace praetor::agent;
using namespace std::chrono_literals;

TEST_CASE("even urgent writes stay within the average rate") {
  for (const std::size_t size : {1U << 10, 30U << 20}) {
    write_budget budget;
    std::size_t charged = 0;
    for (instant now{}; now < instant(24h); now += 1s)
      if (budget.allows(now, true)) {
        budget.charge(size, now);
        charged += std::max(size, write_budget::write_bytes_min);
      }
    CHECK(charged / 86400 >= write_budget::bytes_per_second);
    CHECK(charged / 86400 < write_budget::bytes_per_second * 21 / 20);
  }
}

} // namespace outage_test
