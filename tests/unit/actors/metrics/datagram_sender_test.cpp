#include "actors/metrics/datagram_sender.hpp"

#include <doctest/doctest.h>

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

namespace praetor::actors::io {
namespace datagram_sender_test {

/// A socket at a free port of this machine.
struct listening {
  int socket;
  std::string address;

  explicit listening(int type) : socket(::socket(AF_INET, type, 0)) {
    sockaddr_in where{};
    where.sin_family = AF_INET;
    where.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    auto* raw = reinterpret_cast<sockaddr*>(&where);
    socklen_t size = sizeof where;
    REQUIRE(::bind(socket, raw, size) == 0);
    REQUIRE(::getsockname(socket, raw, &size) == 0);
    address = "127.0.0.1:" + std::to_string(ntohs(where.sin_port));
  }
  ~listening() { ::close(socket); }

  static std::string read(int from) {
    char bytes[64];
    auto size = ::recv(from, bytes, sizeof bytes, 0);
    return size < 0 ? "failed" : std::string(bytes, std::size_t(size));
  }
};

TEST_CASE("datagrams go out one by one") {
  listening there(SOCK_DGRAM);
  datagram_sender out(datagram_sender::kind::datagrams, there.address);
  CHECK(out.send("one"));
  CHECK(out.send("two"));
  CHECK(listening::read(there.socket) == "one");
  CHECK(listening::read(there.socket) == "two");
}

TEST_CASE("a host with both address families is reached over IPv4") {
  listening there(SOCK_STREAM);
  REQUIRE(::listen(there.socket, 1) == 0);
  // Without a host, getaddrinfo returns ::1 and then 127.0.0.1.
  datagram_sender out(datagram_sender::kind::stream,
                      there.address.substr(there.address.find(':')));
  CHECK(out.send("one"));
}

TEST_CASE("a stream is opened when it is needed, and again after a failure") {
  listening there(SOCK_STREAM);
  datagram_sender out(datagram_sender::kind::stream, there.address);
  auto refused = out.send("lost");
  REQUIRE_FALSE(refused);
  CHECK(refused.failure().text ==
        "failed to connect to " + there.address + ": Connection refused");
  REQUIRE(::listen(there.socket, 1) == 0);
  CHECK(out.send("one"));
  int accepted = ::accept(there.socket, nullptr, nullptr);
  CHECK(listening::read(accepted) == "one");
  ::close(accepted);
}

TEST_CASE("what is no address is told as such") {
  datagram_sender out(datagram_sender::kind::datagrams, "nowhere");
  CHECK_FALSE(out.send("x"));
}

} // namespace datagram_sender_test
} // namespace praetor::actors::io
