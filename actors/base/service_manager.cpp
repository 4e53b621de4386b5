#include "actors/base/service_manager.hpp"

#include "actors/base/environment.hpp"
#include "actors/base/log_line.hpp"

#include <cerrno>
#include <cstddef>
#include <cstring>
#include <ctime>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace praetor::actors {

void notify_manager(std::string_view lines) {
  auto path = environment_variable("NOTIFY_SOCKET");
  if (path.empty())
    return;
  sockaddr_un to{};
  to.sun_family = AF_UNIX;
  if (path.size() >= sizeof to.sun_path) {
    log::warn("agent: failed to notify systemd: the path in NOTIFY_SOCKET is "
              "too long: bytes={} limit={}",
              path.size(), sizeof to.sun_path - 1);
    return;
  }
  std::memcpy(to.sun_path, path.data(), path.size());
  if (path[0] == '@')
    to.sun_path[0] = '\0'; // a name that no file has
  int socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (socket < 0)
    return;
  auto size =
      static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size());
  if (::sendto(socket, lines.data(), lines.size(), MSG_NOSIGNAL,
               reinterpret_cast<const sockaddr*>(&to), size) < 0)
    log::warn("agent: failed to notify systemd: {}", std::strerror(errno));
  ::close(socket);
}

void notify_ready() {
  notify_manager("READY=1\nSTATUS=Serving");
}

void notify_reloading() {
  timespec now{};
  ::clock_gettime(CLOCK_MONOTONIC, &now);
  auto microseconds = static_cast<unsigned long long>(now.tv_sec) * 1'000'000 +
                      static_cast<unsigned long long>(now.tv_nsec) / 1'000;
  notify_manager("RELOADING=1\nMONOTONIC_USEC=" + std::to_string(microseconds));
}

void notify_stopping() {
  notify_manager("STOPPING=1");
}

} // namespace praetor::actors
