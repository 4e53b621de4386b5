#include "http/doctor/host_network.hpp"

#include "protocol/health/wording.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <netdb.h>
#include <poll.h>
#include <span>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>

namespace praetor::http::doctor {
namespace {

// glibc turns to its second name server after five seconds.
constexpr std::chrono::seconds resolution_time_max{7};
constexpr std::size_t resolver_threads_max = 8;
// Enough for two retransmissions of the SYN.
constexpr std::chrono::seconds connection_time_max{4};
// Well below the usual limit of 1,024 open files.
constexpr std::size_t open_connections_max = 500;

resolution resolve_name(const std::string& name) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* entries = nullptr;
  if (const int code = ::getaddrinfo(name.c_str(), nullptr, &hints, &entries))
    return fail(errc::not_found, ::gai_strerror(code));
  std::vector<std::string> addresses;
  for (auto* entry = entries; entry; entry = entry->ai_next)
    if (std::array<char, NI_MAXHOST> text{};
        ::getnameinfo(entry->ai_addr, entry->ai_addrlen, text.data(),
                      text.size(), nullptr, 0, NI_NUMERICHOST) == 0)
      addresses.emplace_back(text.data());
  ::freeaddrinfo(entries);
  return addresses;
}

// getaddrinfo cannot be canceled, so its threads may outlive their caller.
struct resolver_work {
  std::vector<std::string> names;
  std::mutex mutex; // guards all below
  std::condition_variable has_progressed;
  std::vector<resolution> results;
  std::size_t started = 0;
  std::size_t finished = 0;

  void run() {
    std::unique_lock lock(mutex);
    while (started < names.size()) {
      const auto position = started++;
      results[position] = fail(errc::unavailable, "the lookup timed out");
      lock.unlock();
      auto resolved = resolve_name(names[position]);
      lock.lock();
      results[position] = std::move(resolved);
      ++finished;
      has_progressed.notify_one();
    }
  }
};

error connection_error(int number) {
  return fail(errc::unavailable, health::system_error_text(number));
}

result<int> start_connection(const tcp_endpoint& endpoint) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* target = nullptr;
  if (endpoint.port > UINT16_MAX ||
      ::getaddrinfo(endpoint.address.c_str(),
                    std::to_string(endpoint.port).c_str(), &hints,
                    &target) != 0)
    return bad_input("invalid address or port");
  const int socket = ::socket(target->ai_family,
                              SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  const bool has_started = socket >= 0 && (::connect(socket, target->ai_addr,
                                                     target->ai_addrlen) == 0 ||
                                           errno == EINPROGRESS);
  const int number = errno;
  ::freeaddrinfo(target);
  if (has_started)
    return socket;
  if (socket >= 0)
    ::close(socket);
  return connection_error(number);
}

void connect_to_batch(std::span<const tcp_endpoint> endpoints,
                      std::span<status> outcomes) {
  using std::chrono::steady_clock;
  std::vector<pollfd> sockets(endpoints.size());
  for (std::size_t i = 0; i < endpoints.size(); ++i) {
    auto socket = start_connection(endpoints[i]);
    sockets[i] = {socket ? *socket : -1, POLLOUT, 0};
    outcomes[i] = socket ? connection_error(ETIMEDOUT) : socket.failure();
  }
  auto is_open = [](const pollfd& socket) { return socket.fd >= 0; };
  const auto deadline = steady_clock::now() + connection_time_max;
  constexpr int step_ms = 100;
  while (std::ranges::any_of(sockets, is_open) &&
         steady_clock::now() < deadline) {
    if (::poll(sockets.data(), sockets.size(), step_ms) <= 0)
      continue;
    for (std::size_t i = 0; i < sockets.size(); ++i) {
      if (sockets[i].revents == 0)
        continue;
      int number = 0;
      socklen_t size = sizeof number;
      if (::getsockopt(sockets[i].fd, SOL_SOCKET, SO_ERROR, &number, &size) !=
          0)
        number = errno;
      outcomes[i] = number == 0 ? status() : connection_error(number);
      ::close(sockets[i].fd);
      sockets[i].fd = -1;
    }
  }
  for (const auto& socket : sockets)
    if (is_open(socket))
      ::close(socket.fd);
}

} // namespace

std::vector<resolution> resolve_names(const std::vector<std::string>& names) {
  auto work = std::make_shared<resolver_work>();
  work->names = names;
  work->results.assign(names.size(), fail(errc::in_doubt, "not looked up"));
  for (std::size_t i = 0; i < std::min(names.size(), resolver_threads_max); ++i)
    std::thread([work] { work->run(); }).detach();
  std::unique_lock lock(work->mutex);
  work->has_progressed.wait_for(lock, resolution_time_max,
                                [&] { return work->finished == names.size(); });
  work->started = names.size();
  return work->results;
}

std::vector<status> connect_to_all(const std::vector<tcp_endpoint>& endpoints) {
  std::vector<status> outcomes(endpoints.size());
  for (std::size_t i = 0; i < endpoints.size(); i += open_connections_max) {
    const auto count = std::min(open_connections_max, endpoints.size() - i);
    connect_to_batch(std::span(endpoints).subspan(i, count),
                     std::span(outcomes).subspan(i, count));
  }
  return outcomes;
}

} // namespace praetor::http::doctor
