#include "http/text_layout.hpp"

#include "protocol/base/public_text.hpp"

#include <doctest/doctest.h>

namespace text_layout_test {

using namespace praetor;
using namespace praetor::http;

TEST_CASE("columns are as wide as their widest cell and two spaces") {
  CHECK(columns({{"Node", "DC"}, {"a", "dc1"}, {"longer", ""}}) ==
        "Node    DC\na       dc1\nlonger  ");
  CHECK(columns({}) == "");
}

TEST_CASE("columns count characters, not bytes") {
  CHECK(columns({{"é", "x"}, {"ab", "y"}}) == "é   x\nab  y");
}

TEST_CASE("tabbed columns leave the gap asked for") {
  CHECK(tabbed({{"web", "a,b"}, {"consul", ""}}, 6) ==
        "web         a,b\nconsul      \n");
  CHECK(tabbed({{"web"}}, 6) == "web\n");
}

TEST_CASE("control characters in a cell are shown and not obeyed") {
  CHECK(printable("a\nb\r\t\x1b[31m\x7f") == "a\\nb\\r\\t\\x1b[31m\\x7f");
  CHECK(printable("\xC3\xBC \xC2\x9B \xC2\xA9") == "\xC3\xBC \\x9b \xC2\xA9");
  CHECK(columns({{"a\nx", "b"}, {"c", "d"}}) == "a\\nx  b\nc     d");
}

TEST_CASE("paragraphs are indented and broken at spaces") {
  CHECK(wrapped("aa bb cc", 1, 6) == " aa bb\n cc\n");
  CHECK(wrapped("", 2, 6) == "  \n");
}

} // namespace text_layout_test
