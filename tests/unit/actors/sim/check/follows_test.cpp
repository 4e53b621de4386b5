#include "actors/sim/check/follows.hpp"

#include <doctest/doctest.h>

namespace follows_test {

using namespace praetor;
using namespace praetor::actors::sim;

const std::vector<applied_change> real = {{3, "r/a", "1", {}},
                                          {4, "x", "1", {}},
                                          {5, "r/b", "1", {}},
                                          {5, "r/c", "1", {}},
                                          {7, "r/a", std::nullopt, {}}};

follow told_of(std::initializer_list<std::size_t> which, modify_index reached) {
  follow made;
  made.prefix = "r/";
  made.reached = reached;
  for (auto i : which)
    made.told.push_back(real[i]);
  return made;
}

TEST_CASE("a follower hears of each change once, up to where it is") {
  CHECK(check_follow(real, told_of({0, 2, 3, 4}, 7)).empty());
  CHECK(check_follow(real, told_of({0, 3, 2}, 6)).empty());
  CHECK(check_follow(real, told_of({}, 2)).empty());
}

TEST_CASE(
    "a follower that misses a change, or hears of one twice, is noticed") {
  CHECK(!check_follow(real, told_of({0, 2, 3}, 7)).empty()); // lacks the last
  CHECK(!check_follow(real, told_of({0, 3, 4}, 7)).empty()); // skips one
  CHECK(!check_follow(real, told_of({0, 2, 3, 0, 4}, 7)).empty());
  CHECK(!check_follow(real, told_of({0, 2, 3, 4}, 6)).empty()); // too early
}

TEST_CASE("a follower may miss what a journal forgot, and nothing else") {
  auto late = told_of({0, 4}, 7);
  late.forgotten = {{3, 5}};
  CHECK(check_follow(real, late).empty());
  late.forgotten = {{3, 4}};
  CHECK(!check_follow(real, late).empty());
  late.forgotten = {{2, 5}};
  CHECK(!check_follow(real, late).empty());
}

} // namespace follows_test
