#include "http/xds/stream_balance.hpp"

#include <doctest/doctest.h>

namespace praetor::http::xds::stream_balance_test {

using verdict = stream_balance::verdict;

TEST_CASE("a server drains the streams above its share gradually") {
  stream_balance balance;
  balance.update({3000, 3, 3}, {});
  CHECK(balance.share() == 1100);
  CHECK(balance.to_drain(1100) == 0);
  CHECK(balance.to_drain(1101) == 1);
  CHECK(balance.to_drain(3000) == 12);
  balance.update({3000, 3, 1}, {});
  CHECK(balance.to_drain(9000) == 0);
  CHECK(balance.admit("a", 9000, {}) == verdict::within_share);
}

TEST_CASE("a proxy that keeps returning is admitted above the share") {
  stream_balance balance;
  instant now;
  balance.update({30, 3, 3}, now);
  CHECK(balance.admit("a", 10, now) == verdict::within_share);
  for (int i = 0; i <= stream_rejections_max; ++i)
    CHECK(balance.admit("a", 11, now) == verdict::rejected);
  now += stream_rejection_time;
  CHECK(balance.admit("a", 11, now) == verdict::above_share);
  CHECK(balance.admit("b", 11, now) == verdict::rejected);
  now += stream_rejection_memory;
  balance.forget_old_rejections(now);
  CHECK(balance.admit("a", 11, now) == verdict::rejected);
}

TEST_CASE("streams leave an isolated server, but not during an election") {
  stream_balance balance;
  instant now(std::chrono::hours(1));
  balance.update({.servers = 3, .is_isolated = true}, now);
  CHECK(!balance.is_evacuating());
  now += stream_isolation_max;
  balance.update({.servers = 3, .is_isolated = true}, now);
  CHECK(balance.to_drain(1) == 1);
  balance.update({.servers = 3}, now);
  CHECK(!balance.is_evacuating());
  balance.update({.servers = 3, .is_leaving = true}, now);
  CHECK(balance.is_evacuating());
  balance.update({.servers = 1, .is_leaving = true}, now);
  CHECK(!balance.is_evacuating());
}

} // namespace praetor::http::xds::stream_balance_test
