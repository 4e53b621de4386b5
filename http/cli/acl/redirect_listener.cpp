#include "http/cli/acl/redirect_listener.hpp"

#include "http/uri.hpp"
#include "protocol/health/wording.hpp"

#include <array>
#include <cerrno>
#include <set>

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

namespace praetor::http::cli {

redirect_listener::~redirect_listener() {
  for (int listener : listeners_)
    ::close(listener);
  for (const auto& open : peers_)
    ::close(open.socket);
}

status redirect_listener::listen(const std::string& address) {
  auto parts = health::split_host_port(address);
  if (!parts)
    return parts.failure();
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (int code =
          ::getaddrinfo(std::string(parts->host).c_str(),
                        std::string(parts->port).c_str(), &hints, &found);
      code != 0)
    return bad_input(::gai_strerror(code));
  int failure = 0;
  std::set<std::string> seen; // /etc/hosts may repeat an address
  // A missing address family is harmless, but another program on the port
  // could receive the code.
  for (auto* entry = found; entry && failure != EADDRINUSE;
       entry = entry->ai_next) {
    if (!seen.emplace(reinterpret_cast<const char*>(entry->ai_addr),
                      entry->ai_addrlen)
             .second)
      continue;
    const int enabled = 1;
    int socket = ::socket(entry->ai_family,
                          SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (socket >= 0 &&
        ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &enabled,
                     sizeof enabled) == 0 &&
        ::bind(socket, entry->ai_addr, entry->ai_addrlen) == 0 &&
        ::listen(socket, SOMAXCONN) == 0) {
      listeners_.push_back(socket);
      continue;
    }
    failure = errno;
    if (socket >= 0)
      ::close(socket);
  }
  ::freeaddrinfo(found);
  if (listeners_.empty() || failure == EADDRINUSE)
    return fail(errc::io, health::system_error_text(failure));
  return {};
}

std::optional<request> redirect_listener::next_request(
    std::chrono::steady_clock::time_point deadline) {
  constexpr int poll_ms = 1000;
  while (std::chrono::steady_clock::now() < deadline) {
    std::vector<pollfd> sockets;
    sockets.reserve(peers_.size() + listeners_.size());
    for (const auto& open : peers_)
      sockets.push_back({open.socket, POLLIN, 0});
    for (int listener : listeners_)
      sockets.push_back({listener, POLLIN, 0});
    if (::poll(sockets.data(), sockets.size(), poll_ms) <= 0)
      continue;
    for (auto index = peers_.size(); index-- > 0;)
      if (sockets[index].revents != 0)
        if (auto complete = read_from(index))
          return complete;
    for (int listener : listeners_)
      accept_from(listener);
  }
  return std::nullopt;
}

void redirect_listener::accept_from(int listener) {
  constexpr std::size_t peers_max = 32;
  int socket =
      ::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
  if (socket < 0)
    return;
  if (peers_.size() == peers_max)
    close_peer(0);
  peers_.push_back({socket, {}});
}

std::optional<request> redirect_listener::read_from(std::size_t index) {
  // Browsers send the cookies of all programs on localhost.
  constexpr std::size_t header_bytes_max = std::size_t{256} << 10U;
  constexpr std::string_view verb = "GET ";
  auto& [socket, received] = peers_[index];
  std::array<char, 4096> buffer{};
  auto size = ::read(socket, buffer.data(), buffer.size());
  if (size > 0 && received.size() < header_bytes_max) {
    received.append(buffer.data(), static_cast<std::size_t>(size));
    if (received.find("\r\n\r\n") == std::string::npos)
      return std::nullopt;
    request head;
    head.target = received.substr(verb.size(), received.find(' ', verb.size()) -
                                                   verb.size());
    current_ = index;
    if (received.starts_with(verb) && read_target(head))
      return head;
  }
  close_peer(index);
  return std::nullopt;
}

void redirect_listener::respond(const char* status_line,
                                const std::string& text) {
  auto bytes = std::string("HTTP/1.1 ") + status_line +
               "\r\nContent-Type: text/plain; charset=utf-8"
               "\r\nX-Content-Type-Options: nosniff"
               "\r\nCache-Control: no-store"
               "\r\nConnection: close"
               "\r\nContent-Length: " +
               std::to_string(text.size()) + "\r\n\r\n" + text;
  ::send(peers_.at(current_).socket, bytes.data(), bytes.size(), MSG_NOSIGNAL);
  close_peer(current_);
}

void redirect_listener::close_peer(std::size_t index) {
  ::close(peers_[index].socket);
  peers_.erase(peers_.begin() + static_cast<std::ptrdiff_t>(index));
}

} // namespace praetor::http::cli
