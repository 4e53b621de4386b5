#include "protocol/base/rare.hpp"

#include <doctest/doctest.h>

#include <string>

namespace praetor {
namespace rare_test {

using rare_text = rare<std::string>;

TEST_CASE("a rare field is one pointer, and blank until it has a value") {
  static_assert(sizeof(rare_text) == sizeof(void*));
  rare_text field;
  CHECK_FALSE(field);
  CHECK(field->empty());
  field = "held";
  CHECK(field);
  CHECK(*field == "held");
  field = "";
  CHECK_FALSE(field);
  CHECK(field == rare_text());
}

TEST_CASE("copies of a rare field are equal and independent") {
  rare_text first = "held";
  auto second = first;
  CHECK(first == second);
  second.edit()->append(" twice");
  CHECK(*first == "held");
  CHECK(*second == "held twice");
  CHECK(first != second);
}

TEST_CASE("a rare field that an editor leaves blank takes no memory") {
  rare_text field;
  CHECK(lend(field)->empty());
  CHECK_FALSE(field);
  *lend(field) = "held";
  CHECK(*lend(std::as_const(field)) == "held");
  field.edit()->clear();
  CHECK_FALSE(field);
}

} // namespace rare_test
} // namespace praetor
