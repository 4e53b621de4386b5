#include "http/cli/kv/line_diff.hpp"

#include <doctest/doctest.h>

namespace line_diff_test {

using praetor::http::cli::line_diff;

std::string lines(int first, int last) {
  std::string out;
  for (int i = first; i <= last; ++i)
    out += std::to_string(i) + "\n";
  return out;
}

TEST_CASE("equal texts have no differences") {
  CHECK(line_diff("", "") == "");
  CHECK(line_diff("a\nb", "a\nb") == "");
}

TEST_CASE("values of one line are shown one after the other") {
  CHECK(line_diff("25", "30") == "@@ -1 +1 @@\n-25\n+30\n");
  CHECK(line_diff("", "a") == "@@ -0,0 +1 @@\n+a\n");
  CHECK(line_diff("", "a\nb\n") == "@@ -0,0 +1,2 @@\n+a\n+b\n");
  CHECK(line_diff("a\n", "") == "@@ -1 +0,0 @@\n-a\n");
}

TEST_CASE("a change has three lines around it, and near ones share a part") {
  auto before = lines(1, 30);
  auto after = lines(1, 4) + "five\n" + lines(6, 9) + lines(11, 24) + "new\n" +
               lines(25, 30);
  CHECK(line_diff(before, after) ==
        "@@ -2,12 +2,11 @@\n 2\n 3\n 4\n-5\n+five\n 6\n 7\n 8\n 9\n-10\n 11\n"
        " 12\n 13\n"
        "@@ -22,6 +21,7 @@\n 22\n 23\n 24\n+new\n 25\n 26\n 27\n");
}

TEST_CASE("a line feed at the end counts when only one text has it") {
  CHECK(line_diff("a", "a\n") ==
        "@@ -1 +1 @@\n-a\n\\ No newline at end of file\n+a\n");
}

TEST_CASE("lines steer no terminal, and keep their tabs") {
  CHECK(line_diff("\ta\x1b[2J", "\tb") == "@@ -1 +1 @@\n-\ta\\x1b[2J\n+\tb\n");
}

TEST_CASE("texts too long to compare are shown as replaced") {
  auto out = line_diff("same\n" + lines(1, 3000), "same\n" + lines(2001, 5000));
  CHECK(out.starts_with("@@ -1,3001 +1,3001 @@\n same\n-1\n"));
}

} // namespace line_diff_test
