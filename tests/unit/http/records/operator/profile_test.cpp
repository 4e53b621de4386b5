#include "http/records/operator/profile.hpp"

#include "protocol/base/bytes.hpp"
#include "tests/unit/http/inflated.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace profile_test {

using namespace praetor;
using namespace praetor::http;

/// The fields of a message: "1=5" for a number, "2:5" for five bytes.
struct fields {
  std::string shape;
  std::vector<std::string> strings; // the table of strings
  std::vector<std::pair<int, std::string>> parts;

  explicit fields(const std::string& bytes) {
    byte_reader in(bytes);
    while (!in.at_end()) {
      auto key = in.varint();
      auto number = static_cast<int>(key >> 3);
      shape += shape.empty() ? "" : " ";
      if ((key & 7) == 0) {
        shape += std::to_string(number) + "=" + std::to_string(in.varint());
        continue;
      }
      REQUIRE((key & 7) == 2);
      auto part = in.bytes();
      shape += std::to_string(number) + ":" + std::to_string(part.size());
      if (number == 6)
        strings.push_back(part);
      parts.emplace_back(number, part);
    }
    CHECK_FALSE(in.failed());
  }

  std::string part(int number, std::size_t nth = 0) const {
    for (auto& [n, bytes] : parts)
      if (n == number && nth-- == 0)
        return fields(bytes).shape;
    return "none";
  }
};

profile small_profile() {
  profile made;
  made.units = {{"samples", "count"}, {"cpu", "nanoseconds"}};
  made.mappings = {{0x1000, 0x2000, 64, "/bin/praetor"}};
  made.places = {{0x1234, {{"inner", "_Z5innerv", "a.cpp", 7}, {"f", "f"}}},
                 {0x9999, {{"f", "f"}}}};
  made.samples = {{{0, 1}, {3, 30}, "loop"}, {{1}, {9, 0}}};
  made.began_ns = 5;
  made.length_ns = 6;
  made.period = 10;
  made.period_unit = made.units[1];
  made.comments = {"a comment"};
  return made;
}

// The numbers are those of github.com/google/pprof, proto/profile.proto.
TEST_CASE("a profile is written field by field as pprof reads it") {
  fields out(http::tests::inflated(encode(small_profile())));
  CHECK(out.strings[0].empty());
  auto at = [&](const char* text) {
    auto found = std::find(out.strings.begin(), out.strings.end(), text);
    REQUIRE(found != out.strings.end());
    return std::to_string(found - out.strings.begin());
  };
  CHECK(out.part(1) == "1=" + at("samples") + " 2=" + at("count"));
  CHECK(out.part(1, 1) == "1=" + at("cpu") + " 2=" + at("nanoseconds"));
  // Two places, two values, and the label of the thread.
  CHECK(out.part(2) == "1:2 2:2 3:4");
  CHECK(out.part(2, 1) == "1:1 2:2");
  CHECK(out.part(3) ==
        "1=1 2=4096 3=8192 4=64 5=" + at("/bin/praetor") + " 7=1");
  // The first is in the program, with an inlined function; the other is not.
  CHECK(out.part(4) == "1=1 2=1 3=4660 4:4 4:2");
  CHECK(out.part(4, 1) == "1=2 3=39321 4:2");
  CHECK(out.part(5) ==
        "1=1 2=" + at("inner") + " 3=" + at("_Z5innerv") + " 4=" + at("a.cpp"));
  CHECK(out.part(5, 1) == "1=2 2=" + at("f") + " 3=" + at("f"));
  CHECK(out.part(5, 2) == "none"); // each function once
  CHECK(out.part(11) == out.part(1, 1));
  CHECK(out.shape.find("9=5 10=6 11:") != std::string::npos);
  CHECK(out.shape.find(" 12=10 13:1 ") != std::string::npos);
}

TEST_CASE("people read the highest values first") {
  CHECK(to_text(small_profile()) ==
        "a comment\n"
        "3 samples (count), 30 cpu (nanoseconds) in thread loop\n"
        "    inner a.cpp:7\n    f\n    f\n"
        "9 samples (count), 0 cpu (nanoseconds)\n    f\n");
}

TEST_CASE("a profile is a file with a name, or text") {
  auto file = profile_reply(small_profile(), "heap", false);
  CHECK(file->status == 200);
  CHECK(file->content_type == "application/octet-stream");
  CHECK(file->headers.back() ==
        header{"Content-Disposition", "attachment; filename=\"heap\""});
  CHECK(profile_reply(small_profile(), "heap", true)->content_type ==
        "text/plain; charset=utf-8");
}

} // namespace profile_test
