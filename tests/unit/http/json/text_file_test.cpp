#include "http/json/text_file.hpp"

#include <doctest/doctest.h>

namespace text_file_test {

using namespace praetor;
using namespace std::string_literals;

std::string decode(std::string bytes) {
  auto text = http::decode_text(std::move(bytes));
  return text ? *text : "error: " + text.failure().text;
}

TEST_CASE("a byte-order mark says the encoding and is gone") {
  CHECK(decode("\xEF\xBB\xBF{}") == "{}");
  CHECK(decode("\xFF\xFE{\0}\0"s) == "{}");
  CHECK(decode("\xFE\xFF\0{\0}"s) == "{}");
  CHECK(decode("") == "");
}

TEST_CASE("UTF-16 is known without its mark, and letters beyond 16 bits are "
          "read") {
  CHECK(decode("a\0\xE4\0"s) == "a\xC3\xA4");
  CHECK(decode("\0a\0\xE4"s) == "a\xC3\xA4");
  CHECK(decode("\xFF\xFE\x3D\xD8\x00\xDE"s) == "\xF0\x9F\x98\x80");
}

TEST_CASE("lines end as Windows and old Macs end them") {
  CHECK(decode("a\r\nb\rc\n") == "a\nb\nc\n");
  CHECK(decode("a\r\r\nb") == "a\n\nb");
}

TEST_CASE("what is neither is refused with line and byte") {
  CHECK(decode("# a\r\n# caf\xE9\n") ==
        "error: line 2: the byte 0xE9 is not UTF-8. Save the file as UTF-8; "
        "it may be in Windows-1252 or Latin-1");
  CHECK(decode("\xFF\xFE{\0\n\0}"s) ==
        "error: line 2: the file is encoded as UTF-16, but this line is not "
        "valid UTF-16");
  CHECK(decode("\xFF\xFE\x00\xDE"s).starts_with("error: line 1: "));
}

} // namespace text_file_test
