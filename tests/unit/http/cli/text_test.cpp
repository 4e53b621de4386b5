#include "http/cli/text.hpp"

#include <boost/json.hpp>
#include <doctest/doctest.h>

namespace text_test {

using namespace praetor;
using namespace praetor::http;
using namespace praetor::http::cli;
using praetor::http::decode_base64;
using praetor::http::encode_base64;
using praetor::http::items_of;

TEST_CASE("base 64 goes there and back for every length") {
  std::string bytes;
  for (int i = 0; i < 70; ++i) {
    auto back = decode_base64(encode_base64(bytes));
    REQUIRE(back);
    CHECK(*back == bytes);
    bytes += static_cast<char>(i * 37);
  }
  CHECK(encode_base64("hello") == "aGVsbG8=");
}

TEST_CASE("base 64 that is none is refused where it breaks") {
  auto problem = [](const char* text) {
    auto got = decode_base64(text);
    return got ? std::string() : got.failure().text;
  };
  CHECK(problem("!!!") == "illegal base64 data at input byte 0");
  CHECK(problem("aG!s") == "illegal base64 data at input byte 2");
  CHECK(problem("aGVsbG8") != "");
  CHECK(problem("aGVsbG8==") != "");
  CHECK(problem("aG==VsbG") != "");
  CHECK(problem("=") != "");
  CHECK(problem("aGVs\nbG8=\n") == "");
}

TEST_CASE("JSON that ends early says so") {
  CHECK(http::parse_json_document("").failure().text ==
        "unexpected end of JSON input");
  CHECK(http::parse_json_document("[1,").failure().text ==
        "unexpected end of JSON input (line 1, column 4)");
  CHECK_FALSE(http::parse_json_document("{bad"));
}

TEST_CASE("members of the wrong kind read as nothing") {
  auto value = http::parse_json_document(
      R"({"text":"x","number":18446744073709551615})");
  REQUIRE(value);
  CHECK(text_of(*value, "text") == "x");
  CHECK(text_of(*value, "number") == "");
  CHECK(number_of(*value, "number") == UINT64_MAX);
  CHECK(number_of(*value, "text") == 0);
  CHECK(text_of(boost::json::value(3), "text") == "");
  CHECK(items_of(*value).empty());
}

} // namespace text_test
