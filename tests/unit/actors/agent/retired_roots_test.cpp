#include "actors/agent/mesh/retired_roots.hpp"

#include <doctest/doctest.h>

TEST_CASE("a replaced root expires after twice the longest leaf lifetime") {
  using std::chrono::hours;
  praetor::actors::retired_roots roots;
  praetor::model::mesh_authority ca;
  auto expired = [&](int leaf_ttl, int hour) {
    return roots.expired(ca, hours(leaf_ttl), praetor::instant(hours(hour)));
  };
  ca.roots = {{.id = "old", .active = true}};
  CHECK(expired(10, 0).empty());
  CHECK(expired(10, 99).empty());
  ca.roots = {{.id = "new", .active = true}, {.id = "old"}};
  CHECK(expired(1, 100).empty());
  CHECK(expired(1, 119).empty());
  CHECK(expired(1, 120) == std::vector<std::string>{"old"});
}
