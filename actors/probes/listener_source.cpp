#include "actors/probes/listener_source.hpp"

#include "actors/base/thread_time.hpp"
#include "actors/probes/probe.hpp"
#include "protocol/health/wording.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <netinet/tcp.h>
#include <unistd.h>

namespace praetor::io {
namespace {

template <class T>
T read_netlink(std::string_view bytes) {
  T value{};
  bytes.copy(reinterpret_cast<char*>(&value), sizeof value);
  return value;
}

// Returns an error number, or 0, once the dump has ended.
std::optional<int> parse_dump(std::string_view bytes,
                              health::tcp_addresses& listeners) {
  while (!bytes.empty()) {
    const auto header = read_netlink<nlmsghdr>(bytes);
    if (header.nlmsg_len < sizeof header || header.nlmsg_len > bytes.size())
      return EBADMSG;
    const auto body = bytes.substr(0, header.nlmsg_len).substr(sizeof header);
    if (header.nlmsg_type == NLMSG_DONE || header.nlmsg_type == NLMSG_ERROR)
      return std::abs(read_netlink<int>(body));
    const auto socket = read_netlink<inet_diag_msg>(body);
    auto& [host, port] = listeners.emplace_back();
    if (socket.idiag_family == AF_INET6)
      host.size = ip_address::v6_size;
    std::memcpy(host.bytes.data(), &socket.id.idiag_src, host.size);
    port = ntohs(socket.id.idiag_sport);
    bytes.remove_prefix(
        std::min<std::size_t>(NLMSG_ALIGN(header.nlmsg_len), bytes.size()));
  }
  return std::nullopt;
}

class kernel_listeners final : public listener_source {
public:
  ~kernel_listeners() override { close_socket(); }

  std::optional<ip_address>
  local_address(const health::tcp_address& target) override {
    const auto host = target.host.unmapped();
    if (host.bytes == ip_address().bytes)
      return parse_ip_address(host.is_v4() ? "127.0.0.1" : "::1");
    if (host.is_v4() && host.bytes[0] == IN_LOOPBACKNET)
      return host;
    return is_own(host) ? std::optional(host) : std::nullopt;
  }

  result<listener_list> list() override {
    const auto began = actors::thread_cpu_time();
    listener_list found;
    found.listeners.reserve(last_size_);
    if (const int number = dump(found.listeners); number != 0) {
      close_socket(); // it may hold the rest of the dump
      return fail(errc::unavailable,
                  "sock_diag: " + health::system_error_text(number));
    }
    last_size_ = found.listeners.size();
    found.cost = actors::thread_cpu_time() - began;
    return found;
  }

private:
  // A list of the interfaces is slow on a host with many containers, so checks
  // that start together share one.
  bool is_own(const ip_address& host) {
    constexpr std::uint64_t lifetime_ns = 1'000'000'000;
    uv_interface_address_t* interfaces = nullptr;
    int count = 0;
    if (uv_hrtime() >= own_until_ &&
        uv_interface_addresses(&interfaces, &count) == 0) {
      own_until_ = uv_hrtime() + lifetime_ns;
      own_.clear();
      for (int i = 0; i < count; ++i)
        if (auto own = tcp_address_of(
                reinterpret_cast<const sockaddr&>(interfaces[i].address)))
          own_.push_back(own->host);
      uv_free_interface_addresses(interfaces, count);
    }
    // Without any address, netlink is forbidden, which `list` will report.
    return own_.empty() || std::ranges::count(own_, host) > 0;
  }

  // Unlike its successor, this request lists both address families in one pass
  // over the kernel's table, which is most of the cost. The kernel responds
  // within the calls, so they never have to wait.
  int dump(health::tcp_addresses& listeners) {
    if (socket_ < 0)
      socket_ = ::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK,
                         NETLINK_SOCK_DIAG);
    struct {
      nlmsghdr header;
      inet_diag_req body;
    } request{};
    request.header.nlmsg_len = sizeof request;
    request.header.nlmsg_type = TCPDIAG_GETSOCK;
    request.header.nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
    request.body.idiag_states = 1U << TCP_LISTEN;
    if (socket_ < 0 || ::send(socket_, &request, sizeof request, 0) < 0)
      return errno;
    constexpr std::size_t datagram_bytes = 16U << 10U; // 130 listeners
    buffer_.resize(datagram_bytes);
    for (;;) {
      const auto size = ::recv(socket_, buffer_.data(), buffer_.size(), 0);
      if (size <= 0)
        return size < 0 ? errno : EBADMSG;
      if (auto end = parse_dump(
              {buffer_.data(), static_cast<std::size_t>(size)}, listeners))
        return *end;
    }
  }

  void close_socket() {
    if (socket_ >= 0)
      ::close(std::exchange(socket_, -1));
  }

  int socket_ = -1;
  std::string buffer_;
  std::size_t last_size_ = 0;
  std::vector<ip_address> own_;
  std::uint64_t own_until_ = 0; // by `uv_hrtime`
};

} // namespace

std::shared_ptr<listener_source> make_kernel_listeners() {
  return std::make_shared<kernel_listeners>();
}

} // namespace praetor::io
