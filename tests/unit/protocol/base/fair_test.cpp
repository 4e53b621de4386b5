#include "protocol/base/fair/fair_cache.hpp"
#include "protocol/base/fair/fair_queue.hpp"
#include "protocol/base/fair/fair_quota.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace praetor::fair_test {

constexpr client_id quiet{1};
constexpr client_id greedy{2};

TEST_CASE("a client that floods a cache evicts its own entries") {
  fair_cache<int> cache;
  cache.put(-1, quiet, 3);
  cache.put(-1, greedy, 4); // stays charged to its first client
  for (int key = 0; key < 100; ++key) {
    cache.put(key, greedy, 1);
    cache.find(0);
    cache.trim(10);
  }
  CHECK(cache.cost() == 10);
  CHECK(cache.contains(-1));
  CHECK(cache.contains(0));
  CHECK(cache.victim() == 95);
  cache.demote(99);
  CHECK(cache.victim() == 99);
}

TEST_CASE("entries that are never used again leave a busy cache") {
  fair_cache<int> cache;
  cache.put(-1, quiet, 1);
  cache.put(-2, quiet, 1);
  for (int key = 0; key < 1000; ++key) {
    cache.put(key, greedy, 1);
    REQUIRE(cache.find(-1));
    cache.trim(10);
  }
  CHECK_FALSE(cache.contains(-2));
}

TEST_CASE("a client that exhausts a quota leaves the reserve to others") {
  fair_quota quota(80);
  std::vector<quota_lease> leases;
  auto exhaust = [&](client_id client) {
    while (auto lease = quota.acquire(client))
      leases.push_back(lease);
    return quota.used();
  };
  CHECK(exhaust(greedy) == 80);
  CHECK(exhaust(quiet) == 90);
  CHECK(exhaust(client_id{3}) == 95);
  leases.clear();
  CHECK(quota.used() == 0);
  CHECK(quota.acquire(greedy, 1000) != nullptr);
}

TEST_CASE("a queue alternates between its clients") {
  fair_queue<int> queue;
  for (const int item : {2, 3, -1, 4})
    queue.push_back(greedy, item);
  queue.push_back(client_id{3}, -2);
  queue.push_back(quiet, 10);
  queue.push_front(greedy, 1);
  queue.remove_if([](int item) { return item < 0; });
  std::vector<int> order;
  while (!queue.empty())
    order.push_back(queue.pop());
  CHECK(order == std::vector{1, 10, 2, 3, 4});
}

} // namespace praetor::fair_test
