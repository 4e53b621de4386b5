#include "actors/metrics/datagram_sender.hpp"

#include "protocol/health/wording.hpp"

#include <cerrno>
#include <cstring>
#include <netdb.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
#include <utility>

namespace praetor::actors::io {
namespace {

// A send or connect that blocks is given up after this long.
constexpr timeval send_time_max = {1, 0};

} // namespace

datagram_sender::datagram_sender(kind how, std::string address)
    : kind_(how), address_(std::move(address)) {}

datagram_sender::~datagram_sender() {
  if (socket_ >= 0)
    ::close(socket_);
}

error datagram_sender::give_up(const std::string& what) {
  auto why =
      fail(errc::io, what + " " + address_ + ": " + std::strerror(errno));
  if (socket_ >= 0)
    ::close(std::exchange(socket_, -1));
  return why;
}

status datagram_sender::connect_to(const sockaddr* peer, socklen_t size) {
  int type = kind_ == kind::stream ? SOCK_STREAM : SOCK_DGRAM;
  socket_ = ::socket(peer->sa_family, type | SOCK_CLOEXEC, 0);
  // The limit applies to connecting, too.
  bool ok = socket_ >= 0 &&
            ::setsockopt(socket_, SOL_SOCKET, SO_SNDTIMEO, &send_time_max,
                         sizeof send_time_max) == 0 &&
            ::connect(socket_, peer, size) == 0;
  if (!ok)
    return give_up("failed to connect to");
  return {};
}

status datagram_sender::open() {
  if (address_.starts_with("unix://") || address_.starts_with("unixgram://")) {
    auto path = address_.substr(address_.find("//") + 2);
    sockaddr_un peer{};
    peer.sun_family = AF_UNIX;
    if (path.size() >= sizeof peer.sun_path)
      return bad_input("failed to connect to " + address_ +
                       ": the socket path exceeds the limit of " +
                       std::to_string(sizeof peer.sun_path - 1) + " bytes");
    path.copy(peer.sun_path, path.size());
    return connect_to(reinterpret_cast<sockaddr*>(&peer), sizeof peer);
  }
  auto where = health::split_host_port(address_);
  if (!where)
    return where.failure();
  addrinfo hints{};
  hints.ai_socktype = kind_ == kind::stream ? SOCK_STREAM : SOCK_DGRAM;
  addrinfo* found = nullptr;
  auto* host = where->host.empty() ? nullptr : where->host.c_str();
  if (int why = ::getaddrinfo(host, where->port.c_str(), &hints, &found))
    return fail(errc::io,
                "failed to resolve " + address_ + ": " + ::gai_strerror(why));
  // IPv4 comes first, as in Consul: many servers listen on nothing else, and
  // connecting a UDP socket does not reveal that.
  status connected = fail(errc::io, address_ + " has no IP address");
  for (int family : {AF_INET, AF_INET6})
    for (auto* entry = found; entry && !connected; entry = entry->ai_next)
      if (entry->ai_family == family)
        connected = connect_to(entry->ai_addr, entry->ai_addrlen);
  ::freeaddrinfo(found);
  return connected;
}

status datagram_sender::send(const std::string& bytes) {
  if (socket_ < 0)
    if (auto ok = open(); !ok)
      return ok;
  std::size_t sent = 0;
  while (sent < bytes.size()) {
    auto n =
        ::send(socket_, bytes.data() + sent, bytes.size() - sent, MSG_NOSIGNAL);
    if (n < 0 && errno == EINTR)
      continue;
    if (n < 0)
      return give_up("failed to send to");
    sent += static_cast<std::size_t>(n);
  }
  return {};
}

} // namespace praetor::actors::io
