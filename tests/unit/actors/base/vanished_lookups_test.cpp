#include "actors/base/symptoms.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::symptoms::vanished_lookups_test {

using namespace std::chrono_literals;

constexpr std::uint64_t hash = 0xfedc'ba98'7654'3210;

TEST_CASE("a deleted key counts as vanished for five minutes") {
  CHECK_FALSE(has_vanished(lookup_kind::key, hash, true, instant(1s)));
  CHECK_FALSE(has_vanished(lookup_kind::key, hash, false, instant(2s)));
  CHECK(has_vanished(lookup_kind::key, hash, false, instant(5min)));
  CHECK_FALSE(has_vanished(lookup_kind::key, hash, false, instant(6min)));
}

TEST_CASE("a name is missing until it returns, for up to an hour") {
  CHECK_FALSE(has_vanished(lookup_kind::name, hash, true, instant(1s)));
  CHECK_FALSE(is_still_missing(hash, instant(2s)));
  CHECK(has_vanished(lookup_kind::name, hash, false, instant(3s)));
  CHECK(is_still_missing(hash, instant(60min)));
  CHECK_FALSE(is_still_missing(hash, instant(61min)));
  CHECK_FALSE(has_vanished(lookup_kind::name, hash, true, instant(62min)));
  CHECK_FALSE(is_still_missing(hash, instant(62min)));
}

} // namespace praetor::actors::symptoms::vanished_lookups_test
