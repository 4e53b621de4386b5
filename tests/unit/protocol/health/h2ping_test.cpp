#include "protocol/health/h2ping.hpp"

#include <doctest/doctest.h>

namespace h2ping_test {

using namespace praetor::health;

std::string frame(char type, char flags, std::string payload) {
  std::string head(9, '\0');
  head[1] = static_cast<char>(payload.size() >> 8);
  head[2] = static_cast<char>(payload.size());
  head[3] = type;
  head[4] = flags;
  return head + payload;
}

const std::string server_settings = frame(4, 0, std::string(6, '\1'));
const std::string answer = frame(6, 1, "praetor!");

h2_ping asked() {
  h2_ping one;
  one.take_outgoing();
  return one;
}

TEST_CASE("a ping begins with the preface, settings and the ping") {
  h2_ping one;
  CHECK(one.take_outgoing() == "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" +
                                   frame(4, 0, "") + frame(6, 0, "praetor!"));
  CHECK(one.take_outgoing() == "");
  CHECK_FALSE(one.is_over());
}

TEST_CASE("the same bytes back are the answer, however they are cut") {
  auto all = server_settings + frame(4, 1, "") + frame(8, 0, "\0\0\0\1") +
             frame(6, 1, "another!") + answer;
  auto one = asked();
  for (char byte : all) {
    CHECK_FALSE(one.is_over());
    one.on_bytes(std::string_view(&byte, 1));
  }
  CHECK(one.was_answered());
  CHECK(one.failure() == "");
  CHECK(one.take_outgoing() == frame(4, 1, ""));
  one.on_end();
  CHECK(one.was_answered());
}

TEST_CASE("a server that pings is answered") {
  auto one = asked();
  one.on_bytes(server_settings + frame(6, 0, "12345678"));
  CHECK(one.take_outgoing() == frame(4, 1, "") + frame(6, 1, "12345678"));
  CHECK_FALSE(one.is_over());
}

TEST_CASE("whoever speaks something else fails the ping") {
  auto http1 = asked();
  http1.on_bytes("HTTP/1.1 400 Bad Request\r\n\r\n");
  CHECK(http1.failure() == "http2: frame too large");
  auto unsettled = asked();
  unsettled.on_bytes(answer);
  CHECK(unsettled.failure() ==
        "http2: the server's first frame is not a SETTINGS frame");
  auto ended = asked();
  ended.on_bytes(server_settings);
  ended.on_end();
  CHECK(ended.failure() == "unexpected EOF");
}

TEST_CASE("a server that goes away fails the ping") {
  auto one = asked();
  one.on_bytes(server_settings +
               frame(7, 0, std::string("\0\0\0\0\0\0\0\2", 8)));
  CHECK(one.failure() ==
        "http2: server sent GOAWAY and closed the connection; ErrCode=2");
  auto cut = asked();
  cut.on_bytes(server_settings + frame(7, 0, ""));
  CHECK(cut.is_over());
}

TEST_CASE("a server that talks without end fails the ping") {
  auto one = asked();
  one.on_bytes(server_settings);
  for (int i = 0; i < 70 && !one.is_over(); ++i)
    one.on_bytes(frame(0, 0, std::string(1000, 'x')));
  CHECK(one.failure().find("the limit is 65536") != std::string::npos);
}

} // namespace h2ping_test
