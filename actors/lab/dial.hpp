#pragma once

// Addresses of a lab's loopback network, and connections to them.

#include "actors/net/sockets.hpp"
#include "protocol/base/assert.hpp"

#include <netinet/tcp.h>
#include <unistd.h>

namespace praetor::actors::lab {

struct place {
  place(const std::string& host, int port) {
    bool is_address = io::to_socket_address(host, port, storage, size);
    PRAETOR_ASSERT(is_address);
  }
  const sockaddr* get() const {
    return reinterpret_cast<const sockaddr*>(&storage);
  }
  sockaddr_storage storage{};
  socklen_t size = 0;
};

/// On the loopback network this does not wait. -1: nobody listens.
inline int dial(const place& to) {
  int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  int on = 1;
  ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (::connect(socket, to.get(), to.size) == 0 || errno == EINPROGRESS)
    return socket;
  ::close(socket);
  return -1;
}

} // namespace praetor::actors::lab
