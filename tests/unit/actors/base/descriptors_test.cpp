#include "actors/base/descriptors.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace descriptors_test {

bool has(const std::string& text, const char* part) {
  return text.find(part) != std::string::npos;
}

TEST_CASE("too few descriptors are said with both numbers") {
  auto said = few_descriptors(150, 200);
  CHECK(has(said, "file descriptors"));
  CHECK(has(said, "is 150, but at least 1024"));
  CHECK(few_descriptors(1024, 200).empty());
  CHECK(has(few_descriptors(1024, 5000), "at least 5100"));
  CHECK(few_descriptors(5100, 5000).empty());
  CHECK(descriptors_max() > 0);
}

TEST_CASE("a message passes once a minute") {
  once_a_minute gate;
  CHECK(gate.passes(5));
  CHECK_FALSE(gate.passes(5));
  CHECK_FALSE(gate.passes(60'004));
  CHECK(gate.passes(60'005));
  CHECK_FALSE(gate.passes(60'006));
}

} // namespace descriptors_test
} // namespace praetor::actors
