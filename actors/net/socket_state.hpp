#pragma once

// What the kernel knows about a connected socket before its input is read.

#include "protocol/base/time.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

namespace praetor::actors::io {

inline bool has_unread_input(int socket) {
  int bytes = 0;
  return ::ioctl(socket, FIONREAD, &bytes) == 0 && bytes > 0;
}

/// Whether the peer has closed its direction, or the connection is broken.
inline bool has_peer_closed(int socket) {
  pollfd state{socket, POLLRDHUP, 0};
  return ::poll(&state, 1, 0) > 0;
}

/// The time since data last arrived. It is 0 for a Unix socket.
inline span input_age(int socket) {
  tcp_info info{};
  socklen_t size = sizeof info;
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0)
    return {};
  return std::chrono::milliseconds(info.tcpi_last_data_recv);
}

/// The kernel's estimate, or 0 if it has none.
inline span tcp_round_trip(int socket) {
  tcp_info info{};
  socklen_t size = sizeof info;
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0)
    return {};
  return std::chrono::microseconds(info.tcpi_rtt);
}

} // namespace praetor::actors::io
