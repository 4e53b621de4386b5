#include "protocol/model/known_members.hpp"

#include <doctest/doctest.h>

namespace known_members_test {

using namespace praetor;
using namespace praetor::model;

TEST_SUITE("known members") {
  TEST_CASE("they come back from their bytes, and cut ones do not") {
    known_members all;
    all.left = true;
    all.others = {{"a", "10.0.0.1", 8301},
                  {"b", "fe80::1", 1, "id", true},
                  {"c", "h", 1, "", true}};
    auto bytes = encode(all);
    auto again = decode_known_members(bytes);
    REQUIRE(again);
    CHECK(*again == all);
    for (std::size_t size = 0; size < bytes.size(); ++size)
      CHECK(!decode_known_members(bytes.substr(0, size)));
    CHECK(!decode_known_members(bytes + "x"));
  }

  TEST_CASE("more than are ever kept are refused") {
    known_members all;
    for (std::size_t i = 0; i < known_members_max; ++i)
      all.others.push_back({"n", "h", 1});
    auto bytes = encode(all);
    REQUIRE(decode_known_members(bytes));
    bytes[2] = static_cast<char>(known_members_max + 1);
    auto refused = decode_known_members(bytes + std::string("\1n\1h\1", 5));
    REQUIRE(!refused);
    CHECK(refused.failure().text ==
          "65 members in the saved member list; the limit is 64");
  }
}

} // namespace known_members_test
