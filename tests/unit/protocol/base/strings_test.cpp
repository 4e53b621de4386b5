#include "protocol/base/strings.hpp"

#include <doctest/doctest.h>

namespace strings_test {

using namespace praetor;

TEST_CASE("strings: splitting preserves empty parts") {
  CHECK(split_on("", ',').size() == 1);
  CHECK(join_with(split_on("a,,b,", ','), "->") == "a->->b->");
  CHECK(join_with({"", "a"}, ",") == "a");
}

TEST_CASE("strings: only ASCII letters change their case") {
  CHECK(upper_case("`az{\xe4") == "`AZ{\xe4");
  CHECK(lower_case("@AZ[\xc4") == "@az[\xc4");
}

TEST_CASE("strings: FNV-1a has the standard values") {
  CHECK(fnv1a("a") == 0xaf63dc4c8601ec8cULL);
}

} // namespace strings_test
