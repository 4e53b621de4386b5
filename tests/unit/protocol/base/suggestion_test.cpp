#include "protocol/base/suggestion.hpp"

#include <doctest/doctest.h>

#include <string>

namespace praetor {
namespace {

std::string suggested_for(std::string_view typed) {
  constexpr std::string_view names[] = {
      "kv",        "get", "put", "members", "data-dir", "retry-join-wan",
      "retry-join"};
  return std::string(closest_name(typed, names).value_or("none"));
}

TEST_CASE("edit distance counts a swap of neighbours as one edit") {
  CHECK(edit_distance("", "") == 0);
  CHECK(edit_distance("", "abc") == 3);
  CHECK(edit_distance("abc", "") == 3);
  CHECK(edit_distance("kitten", "sitting") == 3);
  CHECK(edit_distance("gte", "get") == 1);
}

TEST_CASE("a typo or an abbreviation gets the closest name") {
  CHECK(suggested_for("vk") == "kv");
  CHECK(suggested_for("gte") == "get");
  CHECK(suggested_for("membres") == "members");
  CHECK(suggested_for("DATA_DIR") == "data-dir");
  CHECK(suggested_for("retryjoin") == "retry-join");
  CHECK(suggested_for("retry") == "retry-join");
}

TEST_CASE("a word that resembles no name gets no suggestion") {
  CHECK(suggested_for("") == "none");
  CHECK(suggested_for("k") == "none");
  CHECK(suggested_for("frobnicate") == "none");
  CHECK(suggested_for(std::string(100'000, 'm')) == "none");
  CHECK_FALSE(closest_name("kv", {}).has_value());
}

} // namespace
} // namespace praetor
