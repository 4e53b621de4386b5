#include "http/connection.hpp"

#include <doctest/doctest.h>

namespace praetor::http::streamed_body_test {

limits streaming_limits() {
  limits bounds;
  bounds.body_bytes = streamed_body;
  bounds.body_chunk_bytes = 4;
  bounds.read_ahead_bytes = 8;
  return bounds;
}

std::string put(std::string_view rest) {
  return "PUT / HTTP/1.1\r\nHost: a\r\n" + std::string(rest);
}

// Returns the bodies of all requests in `input`, each followed by a semicolon.
std::string read_bodies(std::string_view input, std::size_t piece_bytes) {
  auto bounds = streaming_limits();
  connection stream(bounds);
  std::string bodies;
  for (std::size_t offset = 0; offset < input.size(); offset += piece_bytes) {
    stream.receive(input.substr(offset, piece_bytes));
    for (;;) {
      if (auto head = stream.next())
        bodies += head->body;
      else if (auto chunk = stream.take_body_chunk())
        bodies += chunk->bytes;
      else
        break;
      if (!stream.has_more_body()) {
        bodies += ';';
        stream.respond({});
      }
    }
  }
  return bodies;
}

TEST_CASE("streamed body: pipelined bodies arrive whole, however split") {
  auto input = put("Content-Length: 10\r\n\r\n0123456789") +
               put("Content-Length: 8\r\n\r\nabcdefgh") +
               put("Transfer-Encoding: chunked\r\n\r\n"
                   "5\r\nABCDE\r\n3\r\nFGH\r\n0\r\n\r\n") +
               put("Content-Length: 1\r\n\r\nz");
  for (std::size_t size = 1; size <= input.size(); ++size)
    CHECK(read_bodies(input, size) == "0123456789;abcdefgh;ABCDEFGH;z;");
}

TEST_CASE("streamed body: reading pauses until a chunk is taken") {
  auto bounds = streaming_limits();
  connection stream(bounds);
  stream.receive(put("Content-Length: 1000\r\n\r\n0123"));
  REQUIRE(stream.next());
  CHECK(stream.wants_read());
  stream.receive(std::string(50, 'x'));
  stream.receive(std::string(50, 'x'));
  CHECK(!stream.wants_read());
  while (auto chunk = stream.take_body_chunk())
    CHECK(!chunk->is_last);
  CHECK(stream.wants_read());
}

TEST_CASE("streamed body: the rest of a rejected body is never a request") {
  auto bounds = streaming_limits();
  connection stream(bounds);
  stream.receive(put("Content-Length: 1000\r\n\r\n0123"));
  REQUIRE(stream.next());
  stream.respond({});
  stream.receive(put("\r\n"));
  CHECK(!stream.next());
}

TEST_CASE("streamed body: a framing error yields no last chunk") {
  auto bounds = streaming_limits();
  connection stream(bounds);
  stream.receive(put("Transfer-Encoding: chunked\r\n\r\n5\r\nABCDE\r\n"));
  REQUIRE(stream.next());
  stream.receive("invalid\r\n");
  CHECK(!stream.take_body_chunk());
  CHECK(!stream.has_more_body());
}

} // namespace praetor::http::streamed_body_test
