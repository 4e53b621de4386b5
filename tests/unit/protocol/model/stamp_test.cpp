#include "protocol/model/stamp.hpp"

#include <doctest/doctest.h>

namespace stamp_test {

using namespace praetor;
using namespace praetor::model;

constexpr wall_ns noon = 1'700'000'000'000'000'000;

command some_command() {
  kv_operation made;
  made.key = "a";
  made.value = "b";
  return made;
}

TEST_CASE("an entry says when, for whom and what") {
  auto by = std::make_shared<const author>(author{"id", "n1", "10.0.0.1"});
  auto read = decode_logged(encode(stamp{noon, by}, some_command()));
  REQUIRE(read);
  CHECK(read->when.at == noon);
  REQUIRE(read->when.by);
  CHECK(*read->when.by == *by);
  CHECK(read->what == some_command());
}

TEST_CASE("an entry without a stamp is read as before") {
  auto read = decode_logged(encode(some_command()));
  REQUIRE(read);
  CHECK(!read->when);
  CHECK(read->what == some_command());
}

TEST_CASE("the leader stamps what has no stamp, and corrects a wrong time") {
  auto bare = std::make_shared<const std::string>(encode(some_command()));
  auto once = stamped(bare, noon);
  CHECK(stamped_at(*once) == noon);
  CHECK(stamped(once, noon + 1) == once);
  auto later = noon + 2 * clock_skew_max.count();
  auto corrected = stamped(once, later);
  CHECK(stamped_at(*corrected) == later);
  CHECK(decode_logged(*corrected)->what == some_command());
}

TEST_CASE("a stamp that is cut off is refused") {
  auto whole = encode(stamp{noon, nullptr}, some_command());
  for (std::size_t size = 0; size < whole.size(); ++size)
    CHECK(!decode_logged(std::string_view(whole).substr(0, size)));
}

TEST_CASE("an entry shares the likely author only if that is its own") {
  auto by = std::make_shared<const author>(author{"id", "n1", "10.0.0.1"});
  auto other = std::make_shared<const author>(author{"id", "n1", "10.0.0.2"});
  auto entry = encode(stamp{noon, by}, some_command());
  CHECK(decode_logged(entry, by)->when.by == by);
  CHECK(*decode_logged(entry, other)->when.by == *by);
  CHECK(!decode_logged(encode(stamp{noon}, some_command()), by)->when.by);
}

} // namespace stamp_test
