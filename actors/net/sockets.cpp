#include "actors/net/sockets.hpp"

#include "actors/base/descriptors.hpp"
#include "actors/base/lab_machine.hpp"
#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/runtime/turn.hpp"

#include <arpa/inet.h>
#include <cstring>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

namespace praetor::actors::io {
namespace {

constexpr job_kind accept_job{
    .name = "listeners",
    .problem = "Failed to accept connections",
    .advice =
        "Raise LimitNOFILE, or look for clients that leave connections open.",
    .level = health::severity::error,
    .grace = {},
    .expiry = std::chrono::seconds(15)};

// Connections accepted in one turn at most, so that a flood of new ones does
// not starve those that are open.
constexpr int accepts_per_turn_max = 32;

// How long accepting pauses when there is no descriptor left.
constexpr std::uint64_t accept_rest_ms = 100;

// Clients notice nothing but that they wait, so the log has to say it.
void tell_shortage(int number, std::uint64_t now_ms) {
  process_jobs().fail(accept_job, std::strerror(number));
  static once_a_minute gate;
  if (gate.passes(now_ms))
    log::error("agent: failed to accept a connection, new clients must wait: "
               "{} (the limit on open files is {}; raise it with \"ulimit -n\" "
               "or systemd's LimitNOFILE)",
               std::strerror(number), descriptors_max());
}

int open_socket(int family, int type) {
  return ::socket(family, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
}

// Go's defaults. A peer that has rebooted is noticed by the first probe, one
// that stays silent after two and a half minutes.
constexpr int keep_alive_seconds = 15;
constexpr int keep_alive_probes = 9;

void set_socket_option(int socket, int level, int name, int value) {
  ::setsockopt(socket, level, name, &value, sizeof value);
}

// Accepted sockets inherit these.
void set_listener_options(int socket) {
  set_socket_option(socket, SOL_SOCKET, SO_REUSEADDR, 1);
  set_socket_option(socket, IPPROTO_TCP, TCP_NODELAY, 1);
  set_socket_option(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
  set_socket_option(socket, IPPROTO_TCP, TCP_KEEPIDLE, keep_alive_seconds);
  set_socket_option(socket, IPPROTO_TCP, TCP_KEEPINTVL, keep_alive_seconds);
  set_socket_option(socket, IPPROTO_TCP, TCP_KEEPCNT, keep_alive_probes);
}

// A bound socket, which listens if it is a stream; or the negative errno.
int bind_socket(const sockaddr_storage& where, socklen_t size, int type,
                bool is_dual_stack) {
  int socket = open_socket(where.ss_family, type);
  if (socket < 0)
    return -errno;
  if (is_dual_stack)
    set_socket_option(socket, IPPROTO_IPV6, IPV6_V6ONLY, 0);
  if (type == SOCK_STREAM)
    set_listener_options(socket);
  if (::bind(socket, reinterpret_cast<const sockaddr*>(&where), size) == 0 &&
      (type != SOCK_STREAM || ::listen(socket, accept_backlog) == 0))
    return socket;
  int number = errno;
  ::close(socket);
  return -number;
}

// As in Go, 0.0.0.0 means both families. It means IPv4 alone if the host has no
// IPv6, or if an IPv6 address has the port already.
result<int> bind_address(const std::string& address, int port, int type) {
  auto* network = type == SOCK_STREAM ? "tcp" : "udp";
  sockaddr_storage where;
  socklen_t size = 0;
  if (address == "0.0.0.0" && to_socket_address("::", port, where, size))
    if (int socket = bind_socket(where, size, type, true); socket >= 0)
      return socket;
  if (!to_socket_address(address, port, where, size))
    return fail(errc::bad_input, std::string("listen ") + network + ": \"" +
                                     address + "\" is not a valid IP address");
  int socket = bind_socket(where, size, type, false);
  if (socket < 0)
    return listen_error(network, address, port, -socket);
  return socket;
}

} // namespace

bool connection_counts::add(const std::string& address, bool is_exempt) {
  if (!address.empty()) {
    std::lock_guard guard(mutex_);
    auto& count = counts_[address];
    if (int limit = per_client_max_; !is_exempt && limit > 0 && count >= limit)
      return false;
    ++count;
  }
  ++total_;
  return true;
}

void connection_counts::remove(const std::string& address) {
  --total_;
  if (address.empty())
    return;
  std::lock_guard guard(mutex_);
  auto found = counts_.find(address);
  PRAETOR_ASSERT(found != counts_.end() && found->second > 0);
  if (--found->second == 0)
    counts_.erase(found);
}

bool to_socket_address(const std::string& address, int port,
                       sockaddr_storage& out, socklen_t& size) {
  std::memset(&out, 0, sizeof out);
  auto* four = reinterpret_cast<sockaddr_in*>(&out);
  if (inet_pton(AF_INET, address.c_str(), &four->sin_addr) == 1) {
    four->sin_family = AF_INET;
    four->sin_port = htons(static_cast<std::uint16_t>(port));
    size = sizeof *four;
    return true;
  }
  auto* six = reinterpret_cast<sockaddr_in6*>(&out);
  if (inet_pton(AF_INET6, address.c_str(), &six->sin6_addr) == 1) {
    six->sin6_family = AF_INET6;
    six->sin6_port = htons(static_cast<std::uint16_t>(port));
    size = sizeof *six;
    return true;
  }
  return false;
}

std::string address_text(const sockaddr* address) {
  char text[INET6_ADDRSTRLEN] = "";
  if (address->sa_family == AF_INET)
    inet_ntop(AF_INET, &reinterpret_cast<const sockaddr_in*>(address)->sin_addr,
              text, sizeof text);
  if (address->sa_family != AF_INET6)
    return text;
  // An IPv4 peer of a dual-stack socket is the same client as on any other.
  constexpr std::size_t mapped_prefix_bytes = 12;
  auto& six = reinterpret_cast<const sockaddr_in6*>(address)->sin6_addr;
  if (IN6_IS_ADDR_V4MAPPED(&six))
    inet_ntop(AF_INET, six.s6_addr + mapped_prefix_bytes, text, sizeof text);
  else
    inet_ntop(AF_INET6, &six, text, sizeof text);
  return text;
}

error listen_error(const char* network, const std::string& address, int port,
                   int number) {
  auto where =
      address.find(':') == std::string::npos ? address : "[" + address + "]";
  std::string reason = number == EADDRINUSE ? "address already in use"
                       : number == EADDRNOTAVAIL
                           ? "cannot assign requested address"
                       : number == EACCES ? "permission denied"
                                          : std::strerror(number);
  return fail(errc::io, std::string("listen ") + network + " " + where + ":" +
                            std::to_string(port) + ": bind: " + reason);
}

result<std::unique_ptr<listener>> listener::tcp(const std::string& address,
                                                int port, accepted on_socket) {
  auto opened = bind_address(address, port, SOCK_STREAM);
  if (!opened)
    return opened.failure();
  int socket = *opened;
  sockaddr_storage where{};
  socklen_t size = sizeof where;
  getsockname(socket, reinterpret_cast<sockaddr*>(&where), &size);
  auto bound = ntohs(where.ss_family == AF_INET
                         ? reinterpret_cast<sockaddr_in*>(&where)->sin_port
                         : reinterpret_cast<sockaddr_in6*>(&where)->sin6_port);
  return std::unique_ptr<listener>(
      new listener(socket, bound, "", std::move(on_socket)));
}

result<std::unique_ptr<listener>> listener::local(const std::string& path,
                                                  accepted on_socket) {
  sockaddr_un where{};
  where.sun_family = AF_UNIX;
  if (path.size() >= sizeof where.sun_path)
    return fail(errc::bad_input,
                "listen unix " + path + ": the path is too long: " +
                    std::to_string(path.size()) + " bytes (limit " +
                    std::to_string(sizeof where.sun_path - 1) + ")");
  std::memcpy(where.sun_path, path.data(), path.size());
  // Removes a socket that an earlier run left behind, but no other file.
  struct stat info {};
  if (::lstat(path.c_str(), &info) == 0 && S_ISSOCK(info.st_mode))
    ::unlink(path.c_str());
  int socket = open_socket(AF_UNIX, SOCK_STREAM);
  if (socket < 0 ||
      ::bind(socket, reinterpret_cast<sockaddr*>(&where), sizeof where) != 0 ||
      ::listen(socket, accept_backlog) != 0) {
    std::string reason = std::strerror(errno);
    if (socket >= 0)
      ::close(socket);
    return fail(errc::io, "listen unix " + path + ": bind: " + reason);
  }
  return std::unique_ptr<listener>(
      new listener(socket, 0, path, std::move(on_socket)));
}

listener::~listener() {
  stop();
  if (socket_ >= 0)
    ::close(socket_);
}

void listener::on_readable(uv_poll_t* handle, int, int) {
  auto* on = turns_of(handle->loop).owner;
  static_cast<listener*>(handle->data)->accept_all();
  on->drain();
}

void listener::pause() {
  uv_poll_stop(poll_);
  uv_timer_start(
      rest_,
      [](uv_timer_t* timer) {
        auto* self = static_cast<listener*>(timer->data);
        if (self->poll_)
          uv_poll_start(self->poll_, UV_READABLE, on_readable);
      },
      accept_rest_ms, 0);
}

void listener::start(loop& on) {
  on.post([this, &on] { start_here(on); });
}

void listener::start_here(loop& on) {
  rest_ = new uv_timer_t;
  rest_->data = this;
  uv_timer_init(on.raw(), rest_);
  poll_ = new uv_poll_t;
  poll_->data = this;
  [[maybe_unused]] auto ok = uv_poll_init(on.raw(), poll_, socket_);
  PRAETOR_ASSERT(ok == 0);
  uv_poll_start(poll_, UV_READABLE, on_readable);
}

void listener::stop() {
  if (!path_.empty())
    ::unlink(std::exchange(path_, "").c_str());
  if (!poll_)
    return;
  auto* handle = std::exchange(poll_, nullptr);
  uv_close(reinterpret_cast<uv_handle_t*>(handle), [](uv_handle_t* closed) {
    delete reinterpret_cast<uv_poll_t*>(closed);
  });
  auto* rest = std::exchange(rest_, nullptr);
  uv_close(reinterpret_cast<uv_handle_t*>(rest), [](uv_handle_t* closed) {
    delete reinterpret_cast<uv_timer_t*>(closed);
  });
}

void listener::accept_all() {
  auto end = steady_now() + turn_part;
  for (int i = 0; i < accepts_per_turn_max && steady_now() < end; ++i) {
    sockaddr_storage peer{};
    socklen_t size = sizeof peer;
    int socket = ::accept4(socket_, reinterpret_cast<sockaddr*>(&peer), &size,
                           SOCK_CLOEXEC | SOCK_NONBLOCK);
    if (socket < 0) {
      // Without a free descriptor the connection waits in the kernel until
      // others end; accepting again at once would only spin.
      if (errno == EMFILE || errno == ENFILE || errno == ENOBUFS ||
          errno == ENOMEM) {
        tell_shortage(errno, uv_now(poll_->loop));
        pause();
      }
      return;
    }
    int on = 1;
    setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    on_socket_(socket, address_text(reinterpret_cast<sockaddr*>(&peer)));
  }
}

result<int> bind_udp(const std::string& address, int port) {
  auto socket = bind_address(address, port, SOCK_DGRAM);
  // Room for a burst while the loop is busy.
  if (socket)
    set_socket_option(*socket, SOL_SOCKET, SO_RCVBUF, 1 << 20);
  return socket;
}

// If it fails, so does the call.
void bind_in_lab(uv_tcp_t& socket) {
  if (!own_lab_machine)
    return;
  sockaddr_in from{};
  from.sin_family = AF_INET;
  from.sin_addr.s_addr = own_lab_machine->address;
  uv_tcp_bind(&socket, reinterpret_cast<const sockaddr*>(&from), 0);
}

void bind_on_loopback(uv_tcp_t& socket, const std::string& own_address,
                      const sockaddr& target) {
  auto is_loopback = [](const sockaddr_in& address) {
    return ntohl(address.sin_addr.s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
  };
  sockaddr_in from{};
  if (!own_lab_machine && target.sa_family == AF_INET &&
      is_loopback(reinterpret_cast<const sockaddr_in&>(target)) &&
      uv_ip4_addr(own_address.c_str(), 0, &from) == 0 && is_loopback(from))
    uv_tcp_bind(&socket, reinterpret_cast<const sockaddr*>(&from), 0);
}

} // namespace praetor::actors::io
