#include "actors/net/dns_sockets.hpp"

#include "actors/base/symptoms.hpp"
#include "actors/net/charged_socket.hpp"
#include "actors/net/dns_outcome.hpp"
#include "actors/runtime/cached_time.hpp"
#include "actors/runtime/caf/tell.hpp"
#include "actors/runtime/turn.hpp"
#include "actors/runtime/write_batch.hpp"
#include "protocol/base/fair/fair_quota.hpp"

#include <array>
#include <cstring>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

namespace praetor::actors::io {
namespace {

// Datagrams that one system call reads, each of up to 64 KiB.
constexpr std::size_t datagrams_at_once = 16;
constexpr std::size_t datagram_bytes = 64 * 1024;
// What one TCP client is answered in a turn: some hundred questions.
constexpr std::size_t stream_read_bytes = 4096;
// Calls in one turn of the loop: a flood does not starve other sockets.
constexpr int reads_per_turn_max = 2;
// More than one read of a TCP client, or such clients could starve UDP.
constexpr std::size_t datagram_backlog_max = 256;
constexpr std::size_t frame_head = 2;

// The responder, which runs on the loop of the sockets.
class answerer {
public:
  explicit answerer(dns_responder_actor responder)
      : responder_(std::move(responder)),
        load_(dynamic_cast<metered*>(
            caf::actor_cast<caf::abstract_actor*>(responder_))) {
    PRAETOR_ASSERT(load_ != nullptr);
  }

  /// Whether earlier questions still wait. Then no more are read, because those
  /// of a flood would fill memory.
  bool is_behind(std::size_t backlog_max = 0) const {
    return load_->waiting() > backlog_max;
  }

  void ask(dns_question question) const {
    tell(responder_, at::received::value, std::move(question));
  }

private:
  dns_responder_actor responder_;
  metered* load_;
};

// Either kind of address in as few bytes as a reply has to keep.
union endpoint {
  sockaddr any;
  sockaddr_in v4;
  sockaddr_in6 v6;
};

ip_address dns_source_of(const endpoint& from) {
  ip_address address;
  if (from.any.sa_family == AF_INET6) {
    address.size = ip_address::v6_size;
    std::memcpy(address.bytes.data(), &from.v6.sin6_addr, address.size);
  } else {
    std::memcpy(address.bytes.data(), &from.v4.sin_addr, address.size);
  }
  return address;
}

client_id dns_client_at(const endpoint& from) {
  auto bytes_of = [](const auto& address) {
    return std::string_view(reinterpret_cast<const char*>(&address),
                            sizeof address);
  };
  return client_at(from.any.sa_family == AF_INET6 ? bytes_of(from.v6.sin6_addr)
                                                  : bytes_of(from.v4.sin_addr));
}

// The local address that a query was sent to. The reply must come from it
// (RFC 2181, section 4.1), and a socket that is bound to all addresses would
// send from the one that the route prefers.
class local_address {
public:
  static constexpr std::size_t control_bytes = CMSG_SPACE(sizeof(in6_pktinfo));

  /// Has the kernel tell where datagrams were sent to, if the socket is bound
  /// to all addresses.
  static void request(int socket) {
    endpoint bound{};
    socklen_t size = sizeof bound;
    int on = 1;
    if (::getsockname(socket, &bound.any, &size) != 0)
      return;
    if (bound.any.sa_family == AF_INET &&
        bound.v4.sin_addr.s_addr == htonl(INADDR_ANY))
      ::setsockopt(socket, IPPROTO_IP, IP_PKTINFO, &on, sizeof on);
    if (bound.any.sa_family == AF_INET6 &&
        IN6_IS_ADDR_UNSPECIFIED(&bound.v6.sin6_addr))
      ::setsockopt(socket, IPPROTO_IPV6, IPV6_RECVPKTINFO, &on, sizeof on);
  }

  /// Reads what came with a datagram.
  void read(msghdr& from) {
    for (auto* one = CMSG_FIRSTHDR(&from); one; one = CMSG_NXTHDR(&from, one)) {
      if (one->cmsg_level == IPPROTO_IP && one->cmsg_type == IP_PKTINFO) {
        std::memcpy(&v4_, CMSG_DATA(one), sizeof v4_);
        v4_.ipi_ifindex = 0; // the route decides
        family_ = AF_INET;
      } else if (one->cmsg_level == IPPROTO_IPV6 &&
                 one->cmsg_type == IPV6_PKTINFO) {
        std::memcpy(&v6_, CMSG_DATA(one), sizeof v6_);
        // Only a link-local address is one of an interface.
        if (!IN6_IS_ADDR_LINKLOCAL(&v6_.ipi6_addr))
          v6_.ipi6_ifindex = 0;
        family_ = IN6_IS_ADDR_MULTICAST(&v6_.ipi6_addr) ? AF_UNSPEC : AF_INET6;
      }
    }
  }

  /// Writes it to the control messages of a reply, for which there is room.
  void write(msghdr& to) const {
    if (family_ == AF_INET)
      put(to, IPPROTO_IP, IP_PKTINFO, v4_);
    else if (family_ == AF_INET6)
      put(to, IPPROTO_IPV6, IPV6_PKTINFO, v6_);
    else
      to.msg_controllen = 0;
  }

private:
  template <class Info>
  static void put(msghdr& to, int level, int type, const Info& what) {
    auto* one = CMSG_FIRSTHDR(&to);
    one->cmsg_level = level;
    one->cmsg_type = type;
    one->cmsg_len = CMSG_LEN(sizeof what);
    std::memcpy(CMSG_DATA(one), &what, sizeof what);
    to.msg_controllen = CMSG_SPACE(sizeof what);
  }

  int family_ = AF_UNSPEC;
  union {
    in_pktinfo v4_;
    in6_pktinfo v6_;
  };
};

// Where a reply goes, and where it comes from.
struct return_path {
  endpoint to{};
  socklen_t to_size = 0;
  local_address asked;
};

// The replies to one batch of queries leave by one system call.
class reply_batch final : public write_batch::writer {
public:
  explicit reply_batch(int socket) : socket_(socket) {}

  void hold() { is_held_ = true; }
  void release() {
    is_held_ = false;
    flush();
  }

  void add(const return_path& by, std::string bytes) {
    PRAETOR_ASSERT(count_ < datagrams_at_once);
    auto& one = replies_[count_];
    one.bytes = std::move(bytes);
    one.part = {one.bytes.data(), one.bytes.size()};
    one.to = by.to;
    auto& head = messages_[count_].msg_hdr;
    head.msg_name = &one.to;
    head.msg_namelen = by.to_size;
    head.msg_iov = &one.part;
    head.msg_iovlen = 1;
    head.msg_control = one.control;
    head.msg_controllen = sizeof one.control;
    by.asked.write(head);
    if (++count_ == datagrams_at_once || (!is_held_ && !write_batch::is_open()))
      flush();
    else if (count_ == 1 && !is_held_) // this object outlives the loop
      write_batch::hold({std::shared_ptr<void>(), this});
  }
  void write_held() override { flush(); }

private:
  struct reply {
    std::string bytes;
    iovec part{};
    endpoint to{};
    alignas(cmsghdr) char control[local_address::control_bytes]{};
  };

  // The kernel stops at a reply that it cannot send. That one is lost, as it
  // may be in the network, and its client asks again.
  void flush() {
    for (unsigned at = 0; at < count_;)
      at += static_cast<unsigned>(
          std::max(1, ::sendmmsg(socket_, &messages_[at], count_ - at,
                                 MSG_DONTWAIT | MSG_NOSIGNAL)));
    count_ = 0;
  }

  int socket_;
  bool is_held_ = false;
  unsigned count_ = 0;
  std::array<reply, datagrams_at_once> replies_;
  std::array<mmsghdr, datagrams_at_once> messages_{};
};

// Reads its socket itself: libuv keeps control messages to itself.
class udp_server {
public:
  udp_server(loop& on, int socket, dns_responder_actor responder)
      : loop_(on), socket_(socket), answerer_(std::move(responder)),
        replies_(socket),
        buffer_(new char[datagrams_at_once * datagram_bytes]) {
    local_address::request(socket);
    [[maybe_unused]] auto ok = uv_poll_init(on.raw(), &poll_, socket);
    PRAETOR_ASSERT(ok == 0);
    poll_.data = this;
    uv_poll_start(&poll_, UV_READABLE, [](uv_poll_t* poll, int, int) {
      static_cast<udp_server*>(poll->data)->read();
    });
  }

private:
  struct port final : dns_reply_port {
    port(loop& on, reply_batch& replies, const endpoint& from, msghdr& with)
        : on(on), replies(replies), back{from, with.msg_namelen, {}} {
      back.asked.read(with);
    }
    void send(std::string bytes) override {
      count_dns_response(bytes, dns_source_of(back.to), received,
                         cached_time(on));
      replies.add(back, std::move(bytes));
    }
    loop& on;
    instant received = cached_time(on);
    reply_batch& replies;
    return_path back;
  };

  // Where the next datagrams go.
  struct slot {
    iovec bytes{};
    endpoint from{};
    alignas(cmsghdr) char control[local_address::control_bytes]{};
  };

  void read() {
    for (int i = 0;
         i < reads_per_turn_max && !answerer_.is_behind(datagram_backlog_max);
         ++i) {
      for (std::size_t at = 0; at < datagrams_at_once; ++at)
        make_room(at);
      int count = ::recvmmsg(socket_, messages_.data(), datagrams_at_once,
                             MSG_DONTWAIT, nullptr);
      for (int at = 0; at < count; ++at)
        on_datagram(static_cast<std::size_t>(at));
      replies_.hold();
      loop_.drain(turn_part);
      replies_.release();
      if (count < static_cast<int>(datagrams_at_once))
        return;
    }
  }

  void make_room(std::size_t at) {
    auto& place = slots_[at];
    place.bytes = {buffer_.get() + at * datagram_bytes, datagram_bytes};
    auto& head = messages_[at].msg_hdr;
    head = {};
    head.msg_name = &place.from;
    head.msg_namelen = sizeof place.from;
    head.msg_iov = &place.bytes;
    head.msg_iovlen = 1;
    head.msg_control = place.control;
    head.msg_controllen = sizeof place.control;
  }

  void on_datagram(std::size_t at) {
    auto& head = messages_[at].msg_hdr;
    auto size = messages_[at].msg_len;
    if (size == 0 || (head.msg_flags & MSG_TRUNC) != 0)
      return;
    answerer_.ask(
        {std::make_shared<const std::string>(
             static_cast<const char*>(slots_[at].bytes.iov_base), size),
         dns::transport::udp,
         std::make_shared<port>(loop_, replies_, slots_[at].from, head),
         nullptr, "", dns_client_at(slots_[at].from),
         dns_source_of(slots_[at].from)});
  }

  loop& loop_;
  int socket_;
  answerer answerer_;
  reply_batch replies_;
  // Not initialised: the pages that no datagram reaches are never touched.
  std::unique_ptr<char[]> buffer_;
  std::array<slot, datagrams_at_once> slots_{};
  std::array<mmsghdr, datagrams_at_once> messages_{};
  uv_poll_t poll_{};
};

// One TCP client. Answers that come after its end find nobody.
class tcp_client final : public charged_socket {
public:
  tcp_client(loop& on, int socket, dns_responder_actor responder,
             client_id client, quota_lease lease)
      : charged_socket(turns_of(on).clients, socket, stream_read_bytes),
        loop_(on), answerer_(std::move(responder)), timer_(new uv_timer_t),
        client_(client), lease_(std::move(lease)) {
    uv_timer_init(on.raw(), timer_);
    timer_->data = this;
  }

  void serve(loop& on, const ip_address& source) {
    source_ = source;
    constexpr std::size_t connection_bytes = 1024;
    self_ = std::static_pointer_cast<tcp_client>(shared_from_this());
    wait_again();
    start(on, {memory_use::request, client_, connection_bytes});
  }

  // A client that does not read is not listened to either, and soon let go.
  void answer(const std::string& bytes) {
    if (is_closed() || bytes.size() > UINT16_MAX)
      return;
    if (unsent() > dns_unread_bytes_max)
      return end();
    std::vector<piece> out(1);
    out[0].head += static_cast<char>(bytes.size() >> 8);
    out[0].head += static_cast<char>(bytes.size() & 0xFF);
    out[0].head += bytes;
    count_output(out);
    send(std::move(out));
    update_charge();
    set_reading(unsent() == 0);
  }

private:
  struct port final : dns_reply_port {
    explicit port(const tcp_client& client)
        : to(client.self_), on(client.loop_), source(client.source_) {}
    // Also after a query that gets no response.
    ~port() override {
      if (auto alive = to.lock())
        alive->on_query_done();
    }
    void send(std::string bytes) override {
      count_dns_response(bytes, source, received, cached_time(on));
      if (auto alive = to.lock())
        alive->answer(bytes);
    }
    std::weak_ptr<tcp_client> to;
    loop& on;
    ip_address source;
    instant received = cached_time(on);
  };

  void wait_again() {
    uv_timer_start(
        timer_,
        [](uv_timer_t* timer) { static_cast<tcp_client*>(timer->data)->end(); },
        dns_idle_max_ms, 0);
  }

  void on_ready(std::uint32_t events) override {
    // Nobody would receive the responses to the queries that are still unread.
    if ((events & (EPOLLERR | EPOLLHUP)) != 0)
      return end();
    if (answerer_.is_behind())
      events &= ~std::uint32_t{EPOLLIN};
    if (events != 0)
      charged_socket::on_ready(events);
  }

  bool is_finished() const { return is_half_closed_ && open_queries_ == 0; }

  void on_sent() override {
    if (is_finished())
      return end();
    set_reading(true);
  }

  // A client that has closed its direction still waits for its responses.
  void on_end(bool is_lost) override {
    if (is_lost)
      return end();
    is_half_closed_ = true;
    if (is_finished())
      ask_turn(); // for `on_sent`
  }

  void on_query_done() {
    --open_queries_;
    if (is_finished())
      ask_turn();
  }

  void on_bytes(std::string_view bytes) override {
    pending_ += bytes;
    std::size_t at = 0;
    while (pending_.size() - at >= frame_head) {
      auto length = static_cast<std::size_t>(
          static_cast<unsigned char>(pending_[at]) << 8 |
          static_cast<unsigned char>(pending_[at + 1]));
      if (pending_.size() - at - frame_head < length)
        break;
      wait_again();
      ++open_queries_;
      answerer_.ask({std::make_shared<const std::string>(
                         pending_, at + frame_head, length),
                     dns::transport::tcp, std::make_shared<port>(*this),
                     nullptr, "", client_, source_});
      at += frame_head + length;
    }
    pending_.erase(0, at);
    hold(client_, pending_.capacity(), !pending_.empty());
  }

  void end() {
    if (is_closed())
      return;
    uv_close(reinterpret_cast<uv_handle_t*>(timer_), [](uv_handle_t* timer) {
      delete reinterpret_cast<uv_timer_t*>(timer);
    });
    close_charged();
    self_ = nullptr;
  }

  loop& loop_;
  answerer answerer_;
  uv_timer_t* timer_;
  client_id client_;
  ip_address source_;
  quota_lease lease_;
  std::string pending_; // less than one frame and what came with it
  std::size_t open_queries_ = 0;
  bool is_half_closed_ = false;
  std::shared_ptr<tcp_client> self_; // until it is closed
};

} // namespace

void serve_dns_udp(loop& on, int socket, dns_responder_actor responder) {
  PRAETOR_ASSERT(on.on_thread());
  // Lives as long as the process: the socket serves until its end.
  new udp_server(on, socket, std::move(responder));
}

void serve_dns_tcp(loop& on, int socket, dns_responder_actor responder) {
  PRAETOR_ASSERT(on.on_thread());
  static thread_local fair_quota connections(dns_connections_max);
  endpoint peer{};
  socklen_t size = sizeof peer;
  ::getpeername(socket, &peer.any, &size); // fails only if the client has gone
  auto client = dns_client_at(peer);
  auto lease = connections.acquire(client);
  if (!lease) {
    symptoms::count(symptoms::channel::dns, symptoms::outcome::rejected,
                    "too many DNS connections",
                    format_address(dns_source_of(peer)));
    ::close(socket);
    return;
  }
  std::make_shared<tcp_client>(on, socket, std::move(responder), client, lease)
      ->serve(on, dns_source_of(peer));
}

} // namespace praetor::actors::io
