#include "protocol/health/listeners.hpp"

#include <doctest/doctest.h>

namespace praetor::health::listeners_test {

using namespace std::chrono_literals;
using events = std::vector<listener_table::event>;

tcp_addresses on(const char* host, std::uint16_t port = 80) {
  return {{parse_ip_address(host).value_or(ip_address()), port}};
}

bool serves(const tcp_addresses& listeners, const tcp_addresses& target) {
  listener_table table;
  table.update(listeners, {});
  return table.watch(1, target);
}

TEST_CASE("a listener serves its own address, and a wildcard serves all") {
  for (const auto* bound : {"127.0.0.1", "::ffff:127.0.0.1", "0.0.0.0", "::"})
    CHECK(serves(on(bound), on("127.0.0.1")));
  CHECK(!serves(on("127.0.0.2"), on("127.0.0.1")));
  CHECK(!serves(on("::", 81), on("::1")));
  CHECK(!serves(on("0.0.0.0"), on("::1")));
}

TEST_CASE("a listener appears at once, and is gone after a second look") {
  listener_table table;
  CHECK(!table.watch(1, on("::1")));
  CHECK(table.update(on("::"), {}) == events{{1, true}});
  CHECK(table.update({}, {}).empty());
  CHECK(table.next_poll() == listener_gap_max);
  SUBCASE("in a handover") {
    CHECK(table.update(on("::1"), {}).empty());
  }
  SUBCASE("in a crash") {
    CHECK(table.update({}, {}) == events{{1, false}});
  }
  CHECK(table.next_poll() == listener_poll_min);
}

TEST_CASE("polls slow down if they are expensive, but not for an outlier") {
  listener_table table;
  table.update({}, 1s);
  CHECK(table.next_poll() == listener_poll_min);
  for (int poll = 0; poll < 200; ++poll)
    table.update({}, 1ms);
  CHECK(table.next_poll() > 990us * listener_poll_cost_factor);
}

} // namespace praetor::health::listeners_test
