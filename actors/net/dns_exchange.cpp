#include "actors/net/dns_exchange.hpp"

#include "actors/base/log_line.hpp"
#include "actors/net/read_buffer.hpp"
#include "actors/runtime/timer_units.hpp"
#include "dns/recursion.hpp"
#include "protocol/health/wording.hpp"

#include <charconv>
#include <utility>

namespace praetor::io {
namespace {

constexpr int dns_port = 53;
constexpr std::size_t length_bytes = 2; // before a message over TCP

// An id that nobody can guess (RFC 5452, section 9.2).
std::uint16_t random_id() {
  std::uint16_t id = 0;
  auto error = uv_random(nullptr, nullptr, &id, sizeof id, 0, nullptr);
  PRAETOR_ASSERT(error == 0);
  return id;
}

} // namespace

std::string name_of(const sockaddr_storage& address) {
  char text[INET6_ADDRSTRLEN] = "";
  uv_ip_name(reinterpret_cast<const sockaddr*>(&address), text, sizeof text);
  auto port = address.ss_family == AF_INET6
                  ? reinterpret_cast<const sockaddr_in6&>(address).sin6_port
                  : reinterpret_cast<const sockaddr_in&>(address).sin_port;
  return health::join_host_port(text, std::to_string(ntohs(port)));
}

bool read_ip_address(const std::string& host, int port, sockaddr_storage& out) {
  return uv_ip4_addr(host.c_str(), port,
                     reinterpret_cast<sockaddr_in*>(&out)) == 0 ||
         uv_ip6_addr(host.c_str(), port,
                     reinterpret_cast<sockaddr_in6*>(&out)) == 0;
}

bool read_server_address(const std::string& text, sockaddr_storage& out) {
  bool is_bare = text.starts_with('[') && text.ends_with(']');
  if (read_ip_address(is_bare ? text.substr(1, text.size() - 2) : text,
                      dns_port, out))
    return true;
  auto parts = health::split_host_port(text);
  if (!parts)
    return false;
  int port = 0;
  auto* end = parts->port.data() + parts->port.size();
  auto [stop, error] = std::from_chars(parts->port.data(), end, port);
  return error == std::errc{} && stop == end && port > 0 && port <= 65535 &&
         read_ip_address(parts->host, port, out);
}

// One socket. Lives until libuv has closed it, which is after the exchange has
// moved on; a late reply then finds no owner.
struct dns_exchange::attempt {
  uv_any_handle socket{};
  uv_connect_t connect{};
  uv_write_t write{};
  std::string sent;
  std::string received;
  dns_exchange* owner = nullptr;
  dns::transport via{};
};

dns_exchange::dns_exchange(uv_loop_t* loop, dns_exchange_options options,
                           std::string query, callback done)
    : loop_(loop), options_(std::move(options)), query_(std::move(query)),
      done_(std::move(done)) {
  PRAETOR_ASSERT(query_.size() >= dns::header_size);
  PRAETOR_ASSERT(options_.timeout > span{});
  client_id_ = dns::id_of(query_);
  dns::set_id(query_, random_id());
}

dns_exchange::~dns_exchange() {
  PRAETOR_ASSERT(attempt_ == nullptr);
}

void dns_exchange::start() {
  PRAETOR_ASSERT(!self_ && !is_over_);
  self_ = shared_from_this();
  uv_timer_init(loop_, &timer_);
  timer_.data = this;
  start_timer(0); // the caller goes on first
}

void dns_exchange::start_timer(std::uint64_t ms) {
  uv_update_time(loop_);
  uv_timer_start(
      &timer_,
      [](uv_timer_t* timer) {
        static_cast<dns_exchange*>(timer->data)->on_timer();
      },
      ms, 0);
}

void dns_exchange::on_timer() {
  if (attempt_)
    on_failure("i/o timeout");
  else
    ask_next();
}

void dns_exchange::ask_next() {
  while (options_.servers &&
         asked_ < options_.rounds * options_.servers->size()) {
    ++asked_;
    if (ask(options_.via))
      return;
  }
  finish({});
}

// Asks the server whose turn it is; false when that fails at once.
bool dns_exchange::ask(dns::transport via) {
  PRAETOR_ASSERT(attempt_ == nullptr && asked_ > 0);
  attempt_ = new attempt;
  attempt_->owner = this;
  attempt_->via = via;
  auto& servers = *options_.servers;
  auto* to = reinterpret_cast<const sockaddr*>(
      &servers[(asked_ - 1) % servers.size()]);
  int error = via == dns::transport::udp ? open_udp(to) : open_tcp(to);
  if (error < 0) {
    close_attempt();
    failure_ = health::system_error_text(-error);
    return false;
  }
  start_timer(to_milliseconds(options_.timeout));
  return true;
}

int dns_exchange::open_udp(const sockaddr* to) {
  auto* socket = &attempt_->socket.udp;
  uv_udp_init(loop_, socket);
  socket->data = attempt_;
  // The kernel drops what others than the server send to a connected socket.
  if (int error = uv_udp_connect(socket, to); error < 0)
    return error;
  uv_udp_recv_start(socket, actors::io::give_read_buffer<>,
                    [](uv_udp_t* from, ssize_t size, const uv_buf_t* buffer,
                       const sockaddr*, unsigned) {
                      auto* owner = static_cast<attempt*>(from->data)->owner;
                      if (owner && size != 0)
                        owner->on_bytes(size, buffer->base);
                    });
  auto out = uv_buf_init(query_.data(), static_cast<unsigned>(query_.size()));
  int sent = uv_udp_try_send(socket, &out, 1, nullptr);
  return sent < 0 ? sent : 0;
}

int dns_exchange::open_tcp(const sockaddr* to) {
  auto* socket = &attempt_->socket.tcp;
  uv_tcp_init(loop_, socket);
  socket->data = attempt_;
  attempt_->connect.data = attempt_;
  return uv_tcp_connect(
      &attempt_->connect, socket, to, [](uv_connect_t* done, int error) {
        if (auto* owner = static_cast<attempt*>(done->data)->owner)
          owner->on_connected(error);
      });
}

void dns_exchange::on_connected(int error) {
  if (error < 0)
    return on_failure(health::system_error_text(-error));
  auto& out = attempt_->sent;
  out += static_cast<char>(query_.size() >> 8);
  out += static_cast<char>(query_.size() & 0xFF);
  out += query_;
  auto* stream = &attempt_->socket.stream;
  auto buffer = uv_buf_init(out.data(), static_cast<unsigned>(out.size()));
  // A failure to write is told by the next read.
  (void)uv_write(&attempt_->write, stream, &buffer, 1, [](uv_write_t*, int) {});
  uv_read_start(stream, actors::io::give_read_buffer<>,
                [](uv_stream_t* from, ssize_t size, const uv_buf_t* buffer) {
                  auto* owner = static_cast<attempt*>(from->data)->owner;
                  if (owner && size != 0)
                    owner->on_bytes(size, buffer->base);
                });
}

void dns_exchange::on_bytes(ssize_t size, const char* bytes) {
  PRAETOR_ASSERT(attempt_ != nullptr && size != 0);
  if (size < 0)
    return on_failure(size == UV_EOF
                          ? "EOF"
                          : health::system_error_text(static_cast<int>(-size)));
  if (attempt_->via == dns::transport::udp)
    return on_reply({bytes, static_cast<std::size_t>(size)});
  auto& all = attempt_->received;
  all.append(bytes, static_cast<std::size_t>(size));
  if (all.size() < length_bytes)
    return;
  std::size_t length = dns::id_of(all); // sixteen bits, as an id
  if (all.size() >= length_bytes + length)
    on_reply(all.substr(length_bytes, length));
}

void dns_exchange::on_reply(std::string reply) {
  bool by_udp = attempt_->via == dns::transport::udp;
  if (!dns::is_reply_to(reply, query_)) {
    // Anybody may send a datagram; the true reply may still come.
    if (!by_udp)
      on_failure("the response does not match the query");
    return;
  }
  if (by_udp && dns::is_truncated(reply)) {
    truncated_ = std::move(reply);
    close_attempt();
    if (!ask(dns::transport::tcp))
      finish(std::move(truncated_));
    return;
  }
  if (!dns::is_settled(reply))
    return on_failure("server misbehaving");
  bool is_too_long =
      !truncated_.empty() && reply.size() > options_.reply_bytes_max;
  finish(is_too_long ? std::move(truncated_) : std::move(reply));
}

void dns_exchange::on_failure(std::string why) {
  auto& servers = *options_.servers;
  actors::log::debug(
      "agent.dns: failed to query a name server: address={} error=\"{}\"",
      name_of(servers[(asked_ - 1) % servers.size()]), why);
  failure_ = std::move(why);
  close_attempt();
  if (!truncated_.empty())
    return finish(std::move(truncated_));
  ask_next();
}

void dns_exchange::close_attempt() {
  auto* one = std::exchange(attempt_, nullptr);
  if (!one)
    return;
  one->owner = nullptr;
  uv_close(&one->socket.handle, [](uv_handle_t* closed) {
    delete static_cast<attempt*>(closed->data);
  });
}

void dns_exchange::finish(std::string reply) {
  auto done = std::exchange(done_, nullptr);
  auto failure = reply.empty() ? std::move(failure_) : std::string();
  cancel();
  if (!reply.empty())
    dns::set_id(reply, client_id_);
  if (done)
    done(std::move(reply), std::move(failure));
}

void dns_exchange::cancel() {
  done_ = nullptr;
  if (std::exchange(is_over_, true) || !self_)
    return;
  close_attempt();
  uv_close(reinterpret_cast<uv_handle_t*>(&timer_), [](uv_handle_t* timer) {
    auto last = std::move(static_cast<dns_exchange*>(timer->data)->self_);
  });
}

} // namespace praetor::io
