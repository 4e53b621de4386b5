// What `kv import` reads, and how it says where a file is wrong.

#include "http/cli/kv/kv_entries.hpp"

#include <doctest/doctest.h>

namespace kv_entries_test {

using namespace praetor::http::cli;

std::string fault_of(std::string_view text) {
  auto read = read_kv_entries(text);
  REQUIRE_FALSE(read);
  return read.failure().text;
}

TEST_CASE("an entry of another namespace or partition is rejected") {
  CHECK(read_kv_entries(R"([{"key": "a", "namespace": "default"}])"));
  CHECK_FALSE(read_kv_entries(R"([{"key": "a", "Namespace": "team"}])"));
  CHECK_FALSE(read_kv_entries(R"([{"key": "a", "partition": "team"}])"));
}

TEST_CASE("names of fields match in any letter case, and null is empty") {
  auto read = read_kv_entries(
      R"([{"KEY": "a", "Flags": 42, "vaLue": "NQ==", "namespace": ""},
          {"key": "b", "flags": null, "value": null},
          {"key": "c", "flags": 18446744073709551615, "key": "d"},
          {"key": "e", "flags": 42.0}])");
  REQUIRE(read);
  REQUIRE(read->size() == 4);
  CHECK((*read)[0].key == "a");
  CHECK((*read)[0].flags == 42);
  CHECK((*read)[0].value == "5");
  CHECK((*read)[1].flags == 0);
  CHECK((*read)[1].value == "");
  CHECK((*read)[2].key == "d");
  CHECK((*read)[2].flags == UINT64_MAX);
  CHECK((*read)[3].flags == 42);
  CHECK(read_kv_entries("null")->empty());
  CHECK(read_kv_entries("[]")->empty());
}

TEST_CASE("a value of the wrong type is named by entry, field and cause") {
  const std::string failed = "Cannot unmarshal data: ";
  const std::string number =
      ", but must be an integer from 0 to 18446744073709551615";
  CHECK(fault_of(R"([{"key": "a"}, {"flags": "42", "key": "b"}])") ==
        failed + R"(entry 2 (key "b"): the field "flags" is the string "42")" +
            number);
  for (auto* wrong : {"-1", "1.5", "1e+60", "true"})
    CHECK(fault_of(std::string(R"([{"key": "a", "flags": )") + wrong + "}]") ==
          failed + R"(entry 1 (key "a"): the field "flags" is )" + wrong +
              number);
  CHECK(fault_of(R"([{"key": "a", "value": 5}])") ==
        failed + "entry 1 (key \"a\"): the field \"value\" is 5, but must be a "
                 "string");
  CHECK(fault_of(R"([{"key": ["a"]}])") ==
        failed + "entry 1: the field \"key\" is a list, but must be a string");
  CHECK(fault_of(R"([{"value": ""}])") ==
        failed + "entry 1: the field \"key\" is missing or empty");
  CHECK(fault_of("[null]") == failed + "entry 1 is null, but must be an object "
                                       "with key, flags and value");
  CHECK(fault_of(R"({"key": "a"})") ==
        failed + "the input is an object, but must be a list of entries in the "
                 "format of kv export");
}

TEST_CASE("a value that is no base 64, and a key that is none, have a place") {
  CHECK(fault_of(R"([{"key": "a"}, {"key": "b", "value": "***"}])") ==
        "Error base 64 decoding value for key b: illegal base64 data at input "
        "byte 0 (entry 2, field \"value\")");
  CHECK(fault_of(R"([{"key": "a", "key_escaped": "%"}])") ==
        "Cannot unmarshal data: entry 1: the field \"key_escaped\" must be a "
        "percent-encoded key");
}

TEST_CASE("text that is no JSON is refused with line and column") {
  CHECK(fault_of("[\n  {\"key\": \"a\",}\n]") ==
        "Cannot unmarshal data: invalid character '}' looking for beginning of "
        "object key string (line 2, column 15)");
  CHECK(fault_of("[] x") ==
        "Cannot unmarshal data: invalid character 'x' after "
        "top-level value (line 1, column 4)");
  CHECK(
      fault_of("[1,") ==
      "Cannot unmarshal data: unexpected end of JSON input (line 1, column 4)");
  CHECK(fault_of("hello") == "Cannot unmarshal data: invalid character 'h' "
                             "looking for beginning of value (line 1, column "
                             "1)");
  // Go replaces half a character, and so does the reader.
  CHECK((*read_kv_entries(R"([{"key": "a\ud800"}])"))[0].key ==
        "a\xEF\xBF\xBD");
}

} // namespace kv_entries_test
