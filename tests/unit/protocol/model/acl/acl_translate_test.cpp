#include "protocol/model/acl/acl_rules.hpp"

#include <doctest/doctest.h>

namespace acl_translate_test {

using namespace praetor::model;

std::string translated(std::string_view text) {
  auto out = translate_acl_rules(text);
  return out ? *out : out.failure().text;
}

TEST_CASE("names of the old syntax become prefixes") {
  CHECK(translated(
            R"(key "a" { policy = "write" } node "" { policy = "read"})") ==
        "key_prefix \"a\" {\n  policy = \"write\"\n}\n\n"
        "node_prefix \"\" {\n  policy = \"read\"\n}");
  CHECK(translated("agent \"\" {}\nevent \"\" {}\nquery \"\" {}") ==
        "agent_prefix \"\" {}\nevent_prefix \"\" {}\nquery_prefix \"\" {}");
  CHECK(translated("\"session\" \"\" {}\n\n\"service\" \"\" {}") ==
        "session_prefix \"\" {}\n\nservice_prefix \"\" {}");
  CHECK(translated("operator = \"read\"\nkeyring=\"write\"") ==
        "operator = \"read\"\n\nkeyring = \"write\"");
  CHECK(translated("key_prefix \"\" {}") == "key_prefix \"\" {}");
  CHECK(translated("") == "");
}

TEST_CASE("comments stay with what they are about") {
  CHECK(translated("# lead\nkey \"a\" { policy = \"read\" } # after\n"
                   "// alone\n\nkey \"b\" {\n# inner\npolicy = \"deny\" # why\n"
                   "}\n# end") ==
        "# lead\nkey_prefix \"a\" {\n  policy = \"read\"\n} # after\n\n"
        "// alone\n\nkey_prefix \"b\" {\n  # inner\n  policy = \"deny\" # why\n"
        "}\n\n# end\n");
}

TEST_CASE("neighbours stand in columns") {
  CHECK(translated(
            "service \"x\" {\n policy = \"read\" # one\n"
            " intentions = \"deny\" # two\n\n list = [ \"a\",\"b\" ]\n}") ==
        "service_prefix \"x\" {\n  policy     = \"read\" # one\n"
        "  intentions = \"deny\" # two\n\n  list = [\"a\", \"b\"]\n}");
}

TEST_CASE("text of several lines is not indented") {
  CHECK(translated("key \"\" {\nsentinel {\ncode = <<E\nmain\nE\n}\n}") ==
        "key_prefix \"\" {\n  sentinel {\n    code = <<E\nmain\nE\n  }\n}");
}

TEST_CASE("rules in JSON come out as HCL") {
  CHECK(translated(R"({"key":{"":{"policy":"read"}},"operator":"read"})") ==
        "key_prefix \"\" {\n  policy = \"read\"\n}\n\n\"operator\" = \"read\"");
}

TEST_CASE("what is no HCL is told with its place") {
  CHECK(translated("key \"a\" {") ==
        "Failed to parse rules: At 1:11: object expected closing RBRACE got: "
        "EOF");
  CHECK(translated("a = [") != "");
  CHECK(translated({"a = 1\nb \0", 9}) ==
        "Failed to parse rules: At 2:3: unexpected null character (0x00)");
}

} // namespace acl_translate_test
