#include "protocol/model/discovery/zones.hpp"

#include <doctest/doctest.h>

namespace praetor::model::zones_test {

using enum proximity;

// The counts of the caller's zone, of another in its region, and of a far one.
proximity reach_of(const std::array<zone_counts, 3>& counts,
                   bool only_passing = false) {
  zone_census census;
  census.add({"east", "a"}, counts[0]);
  census.add({"east", "b"}, counts[1]);
  census.add({"west", "a"}, counts[2]);
  return census.reach({"east", "a"}, only_passing);
}

TEST_CASE("a zone serves alone while more than half of it is healthy") {
  CHECK(reach_of({{{4, 3}, {4, 4}, {4, 4}}}) == zone);
  CHECK(reach_of({{{4, 2}, {4, 4}, {4, 4}}}) == region);
  CHECK(reach_of({{{0, 0}, {4, 4}, {4, 4}}}) == region);
  CHECK(reach_of({{{4, 2}, {4, 2}, {4, 4}}}) == anywhere);
}

TEST_CASE("a few instances never take the traffic of many") {
  CHECK(reach_of({{{1, 1}, {3, 3}, {3, 3}}}) == zone);
  CHECK(reach_of({{{1, 1}, {4, 4}, {4, 4}}}) == region);
  CHECK(reach_of({{{9, 0}, {2, 2}, {2, 2}}}) == anywhere);
}

TEST_CASE("a warning is healthy for a zone unless only passing counts") {
  CHECK(reach_of({{{2, 0, 2}, {2, 2}, {2, 2}}}) == zone);
  CHECK(reach_of({{{2, 0, 2}, {2, 2}, {2, 2}}}, true) == region);
}

TEST_CASE("an unknown locality is near to nothing") {
  CHECK(proximity_of({}, {}) == anywhere);
  CHECK(proximity_of({"east", ""}, {"east", ""}) == region);
  CHECK(proximity_of({"", "a"}, {"", "a"}) == zone);
  CHECK(proximity_of({"", "a"}, {"", "b"}) == anywhere);
}

} // namespace praetor::model::zones_test
