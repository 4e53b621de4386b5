#include "http/cloud/yaml.hpp"

#include <boost/json/serialize.hpp>
#include <doctest/doctest.h>

namespace praetor::http::cloud::yaml_test {

std::string parsed(const std::string& text) {
  auto document = parse_yaml(text);
  return document ? boost::json::serialize(*document) : document.failure().text;
}

TEST_CASE("YAML scalars, aliases and merge keys become JSON") {
  CHECK(parsed("") == "null");
  CHECK(parsed("[~, true, 'true', 1, 'a #b', '']") ==
        R"([null,true,"true","1","a #b",""])");
  CHECK(parsed("- &x {a: b, c: d}\n- {a: e, <<: *x}") ==
        R"([{"a":"b","c":"d"},{"a":"e","c":"d"}])");
}

TEST_CASE("invalid YAML is rejected with its line") {
  CHECK(parsed("a: b\nc: ]").starts_with("invalid YAML: line 2: "));
  CHECK(parsed("&a [*a]").ends_with("undefined or recursive"));
}

TEST_CASE("the limits on YAML include what aliases expand to") {
  auto nested = [](std::size_t depth, const std::string& inner) {
    return std::string(depth, '[') + inner + std::string(depth, ']');
  };
  CHECK(parse_yaml(nested(yaml_depth_max, "a")).has_value());
  CHECK(parsed(nested(yaml_depth_max + 1, "a")).ends_with("32 levels"));
  CHECK(parsed("- &a " + nested(20, "a") + "\n- " + nested(20, "*a"))
            .ends_with("32 levels"));
  auto doubling = "- &a " + std::string(8192, 'x');
  for (int i = 0; i < 13; ++i)
    doubling += "\n- &a [*a, *a]";
  CHECK(parsed(doubling).ends_with("16777216 bytes"));
}

} // namespace praetor::http::cloud::yaml_test
