#include "protocol/agent/cluster_history.hpp"
#include "protocol/agent/write_budget.hpp"

#include <doctest/doctest.h>

namespace outage_test {

using namespace praetor;
using namespace praetor::agent;
using namespace std::chrono_literals;

cluster_history original() {
  return {.applied = 100, .servers = {{1, 5}, {2, 6}}};
}

cluster_verdict verdict_on(const cluster_history& seen) {
  return cluster_memory(original(), false).observe(seen);
}

TEST_CASE("only a contradiction makes a cluster another one") {
  using enum cluster_verdict;
  CHECK(verdict_on(original()) == same);
  CHECK(verdict_on({.applied = 80, .servers = {{1, 5}, {3, 79}}}) == same);
  CHECK(verdict_on({.applied = 900, .servers = {{3, 101}, {4, 800}}}) == same);
  CHECK(verdict_on({.applied = 9, .is_restored = true}) == same);
  CHECK(verdict_on({.applied = 9, .servers = original().servers}) == replaced);
  CHECK(verdict_on({.applied = 900, .servers = {{3, 5}}}) == replaced);
  CHECK(cluster_memory({}, true).observe(original()) == same);
  CHECK(cluster_memory({.applied = 9, .is_restored = true}, false)
            .observe(original()) == replaced);
}

TEST_CASE("a restore has another log if every server is new") {
  const cluster_memory memory(original(), false);
  cluster_history seen{.applied = 900, .servers = {{3, 800}}};
  CHECK(!memory.has_other_log(seen));
  seen.is_restored = true;
  CHECK(memory.has_other_log(seen));
  CHECK(!cluster_memory().has_other_log(seen));
  seen.servers.push_back({2, 801});
  CHECK(!memory.has_other_log(seen));
}

TEST_CASE("another log is noticed before the catalog lists its servers") {
  cluster_memory memory(original(), true);
  auto seen = original();
  seen.is_restored = true;
  CHECK(!memory.has_other_log(seen));
  SUBCASE("by a lower index") {
    --seen.applied;
  }
  SUBCASE("by the lower index of a recovery") {
    seen.is_restored = false;
    --seen.applied;
  }
  SUBCASE("by the rejection before the restore") {
    REQUIRE(memory.observe({.applied = 9}) == cluster_verdict::rejected);
  }
  CHECK(memory.has_other_log(seen));
  CHECK(memory.observe(seen) == cluster_verdict::same);
  CHECK(!memory.has_other_log(seen));
}

TEST_CASE("a rejected cluster stays so when it overtakes the known one") {
  cluster_memory memory(original(), true);
  cluster_history empty{.applied = 9, .servers = {{1, 5}}};
  CHECK(memory.observe(empty) == cluster_verdict::rejected);
  empty.applied = 900;
  CHECK(memory.observe(empty) == cluster_verdict::rejected);
  SUBCASE("until it is confirmed") {
    empty.is_confirmed = true;
  }
  SUBCASE("or restored") {
    empty.is_restored = true;
  }
  SUBCASE("or the former servers return") {
    empty = original();
  }
  CHECK(memory.observe(empty) != cluster_verdict::rejected);
  CHECK(!memory.has_open_change());
}

TEST_CASE("an accepted change stays open until the former cluster returns") {
  cluster_memory memory(original(), false);
  memory.observe({.applied = 9, .servers = {{3, 5}}});
  memory.observe({.applied = 900, .servers = {{3, 800}}});
  CHECK(memory.has_open_change());
  CHECK(memory.observe(original()) == cluster_verdict::replaced);
  CHECK(!memory.has_open_change());
}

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
