#include "protocol/health/check.hpp"

#include <doctest/doctest.h>

#include <map>

namespace praetor::health::first_probe_test {

using namespace std::chrono_literals;

check hourly(std::uint64_t seed, const char* status = "") {
  return {{.interval = 1h}, status, prng(seed), {}};
}

TEST_CASE("a check without a result runs within seconds") {
  for (std::uint64_t seed = 0; seed < 100; ++seed)
    CHECK(hourly(seed).prompt_first_delay(10) < 3s);
}

TEST_CASE("thousands of checks neither start nor repeat in a burst") {
  constexpr std::size_t checks = 5000;
  std::map<span::rep, int> first_by_second;
  std::map<span::rep, int> next_by_second;
  for (std::uint64_t seed = 0; seed < checks; ++seed) {
    auto probed = hourly(seed);
    const instant first{probed.prompt_first_delay(checks)};
    auto next = probed.next_probe(first);
    REQUIRE(next - first <= 1h + probe_slot_max);
    REQUIRE(probed.next_probe(next) - next == 1h);
    REQUIRE(++first_by_second[first.time_since_epoch() / 1s] < 600);
    REQUIRE(++next_by_second[next.time_since_epoch() / 1s] < 20);
  }
  CHECK(first_by_second.rbegin()->first <= 10);
}

TEST_CASE("the first result is reported even if it equals the assumed status") {
  auto probed = hourly(1, "passing");
  CHECK(probed.on_result({"passing", ""}, {}) == change{"passing", ""});
  CHECK_FALSE(probed.on_result({"passing", ""}, {}));
}

} // namespace praetor::health::first_probe_test
