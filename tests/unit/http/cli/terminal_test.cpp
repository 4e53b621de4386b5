#include "http/cli/terminal.hpp"

#include <doctest/doctest.h>

#include <sstream>

namespace terminal_test {

using namespace praetor::http::cli;

TEST_CASE("text for a terminal retains only tabs and line endings") {
  CHECK(terminal_text("Zürich\t東京\r\n\n") == "Zürich\t東京\r\n\n");
  CHECK(terminal_text("a\rb\x1b[2J\b\x9b") == R"(a\rb\x1b[2J\x08\x9b)");
}

TEST_CASE("the terminal filter does not depend on how writes are split") {
  const std::string text = "東\xE2\x80\xAEx\xE2\x80\xAC\r\n\xC2\x9B\rz\xE2\x80";
  for (std::size_t split = 0; split <= text.size(); ++split) {
    std::ostringstream screen;
    {
      const terminal_filter filter(screen);
      screen << text.substr(0, split) << std::flush;
      for (char byte : text.substr(split))
        screen.put(byte);
    }
    screen << '\r';
    CHECK(screen.str() == "東\\u202ex\\u202c\r\n\\x9b\\rz\\xe2\\x80\r");
  }
}

} // namespace terminal_test
