#include "http/xds/extensions/extension.hpp"
#include "http/xds/extensions/version_constraint.hpp"

#include <doctest/doctest.h>

namespace xds_extensions_test {

using namespace praetor::http::xds;
using praetor::protobuf::message;

TEST_CASE("version constraints compare segments as numbers") {
  for (std::string constraint :
       {"", "1.37.2", "= v1.37.2", "!= 1.37", "> 1.9, <2", ">= 1.37.2",
        "<= 1.37.2", "~> 1.30", "~> 1.37.1", "> 1.37.2-dev"})
    CHECK_MESSAGE(*extensions::satisfies("1.37.2", constraint), constraint);
  for (std::string constraint :
       {"1.37", "< 1.37.2", "> 1, > 2", "~> 1.36.0", "~> 1.38"})
    CHECK_MESSAGE(!*extensions::satisfies("1.37.2", constraint), constraint);
  for (std::string constraint : {"x", ">", "=> 1", "1,", "1.", "1 2"})
    CHECK_MESSAGE(!extensions::satisfies("1.37.2", constraint), constraint);
  CHECK(*extensions::satisfies("", "> 1"));
}

TEST_CASE("a property patch changes one field and preserves its siblings") {
  auto sibling = message().explicit_double(1, 0.5);
  auto resource = message().embed(7, message(sibling).varint(2, 3)).bytes();
  extensions::property_patch patch{.path = {7, 2}};
  CHECK(patched(resource, patch).bytes() ==
        message().embed(7, sibling).bytes());
  CHECK(patched("", patch).bytes().empty());
  patch.replacement.varint(2, 4);
  CHECK(patched(resource, patch).bytes() ==
        message().embed(7, sibling.varint(2, 4)).bytes());
}

} // namespace xds_extensions_test
