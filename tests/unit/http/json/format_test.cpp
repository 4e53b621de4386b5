#include "http/json/format.hpp"

#include <boost/json.hpp>
#include <doctest/doctest.h>

namespace json_format_test {

using namespace praetor::http;

TEST_CASE("indented JSON keeps empty containers on one line") {
  auto value =
      boost::json::parse(R"({"a":[],"b":{},"c":[1,{"d":"<&>"}],"e":null})");
  CHECK(indented(value, "  ") ==
        "{\n  \"a\": [],\n  \"b\": {},\n  \"c\": [\n    1,\n    {\n"
        "      \"d\": \"\\u003c\\u0026\\u003e\"\n    }\n  ],\n"
        "  \"e\": null\n}");
  CHECK(compact(value) ==
        R"({"a":[],"b":{},"c":[1,{"d":"\u003c\u0026\u003e"}],"e":null})");
}

} // namespace json_format_test
