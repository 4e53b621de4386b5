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

TEST_CASE("a change costs the census of a subset one instance") {
  const locality caller{"east", "a"};
  std::vector<service_entry> entries(20);
  subset_censuses censuses;
  for (const auto& entry : entries)
    censuses.add(entry);
  std::size_t visits = 0;
  auto reach = [&](const char* key) {
    auto has_location = [&visits](const service_entry& entry) {
      ++visits;
      return entry.location != nullptr;
    };
    return censuses.reach(entries, {key, has_location}, caller, false);
  };
  CHECK(reach("first") == anywhere);
  entries.emplace_back().location = std::make_shared<locality>(caller);
  censuses.add(entries.back());
  CHECK(reach("first") == zone);
  CHECK(reach("") == anywhere);
  CHECK(visits == entries.size());
  CHECK_FALSE(reach("second"));
  for (std::size_t i = 0; i < subset_censuses::unused_changes_max; ++i) {
    censuses.remove(entries.back());
    censuses.add(entries.back());
  }
  CHECK(reach("second") == zone);
}

} // namespace praetor::model::zones_test
