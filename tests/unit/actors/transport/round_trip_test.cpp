#include "actors/transport/round_trip.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::io::round_trip_test {

using namespace std::chrono_literals;

TEST_CASE("the fastest echo replaces the kernel's round-trip time") {
  round_trip_meter meter;
  meter.assume(1h);
  meter.on_echo(1s); // not requested
  CHECK(meter.value() == distant_round_trip_max);
  REQUIRE(meter.begin_echo(10s, 1s));
  meter.on_echo(10s + 600ms);
  CHECK_FALSE(meter.begin_echo(10s + 700ms, 1s));
  REQUIRE(meter.begin_echo(11s, 1s));
  CHECK_FALSE(meter.begin_echo(13s, 1s));
  meter.on_echo(14s);
  CHECK(meter.value() == 600ms);
}

TEST_CASE("one fast echo restores the limits of a LAN") {
  round_trip_meter meter;
  REQUIRE(meter.begin_echo(10s, 1s));
  meter.on_echo(11s);
  REQUIRE(meter.begin_echo(12s, 1s));
  meter.on_echo(12s + 5ms);
  CHECK(meter.value() == span{});
  CHECK_FALSE(meter.begin_echo(1h, 1s));
}

} // namespace praetor::actors::io::round_trip_test
