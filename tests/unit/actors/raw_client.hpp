#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <arpa/inet.h>
#include <cerrno>
#include <optional>
#include <string>
#include <sys/socket.h>
#include <unistd.h>

namespace praetor::tests {

// A client that speaks the bytes itself.
class raw_client {
public:
  explicit raw_client(int port) : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in where{};
    where.sin_family = AF_INET;
    where.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    where.sin_port = htons(static_cast<std::uint16_t>(port));
    timeval limit{20, 0};
    setsockopt(socket_, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    REQUIRE(::connect(socket_, reinterpret_cast<sockaddr*>(&where),
                      sizeof where) == 0);
  }
  ~raw_client() { ::close(socket_); }
  raw_client(const raw_client&) = delete;

  void send(std::string_view bytes) {
    (void)::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
  }
  /// Everything until the other side closes; nothing if it does not.
  std::optional<std::string> rest() {
    std::string all;
    char buffer[4096];
    for (;;) {
      auto size = ::recv(socket_, buffer, sizeof buffer, 0);
      if (size < 0 && errno == EINTR)
        continue;
      if (size < 0 && errno != ECONNRESET)
        return std::nullopt;
      if (size <= 0)
        return all;
      all.append(buffer, static_cast<std::size_t>(size));
    }
  }
  std::string receive(std::size_t wanted) {
    std::string all(wanted, '\0');
    auto size = ::recv(socket_, all.data(), wanted, MSG_WAITALL);
    all.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
    return all;
  }

private:
  int socket_;
};

} // namespace praetor::tests
