#include "actors/peering/sockets.hpp"

#include "actors/net/read_buffer.hpp"
#include "actors/probes/tcp_connector.hpp"
#include "actors/runtime/turn.hpp"
#include "protocol/peering/frames.hpp"

#include <fcntl.h>
#include <unistd.h>

namespace praetor::actors::io {
namespace {

constexpr span peer_dial_timeout = std::chrono::seconds(3);

class socket_dial final : public praetor::io::connecting {
public:
  socket_dial(uv_loop_t* on, const std::string& address,
              const std::function<void(const result<int>&)>& done)
      : connecting(
            on, address, peer_dial_timeout,
            [done](const health::probe_result& failure) {
              done(praetor::fail(errc::unavailable, failure.output));
            },
            nullptr),
        on_socket_(done) {}

private:
  void on_timeout() override { fail(health::dial_timeout(address())); }

  // libuv closes its own descriptor at the end of the run.
  void on_connection() override {
    uv_os_fd_t original = -1;
    uv_tcp_nodelay(reinterpret_cast<uv_tcp_t*>(stream()), 1);
    uv_fileno(reinterpret_cast<uv_handle_t*>(stream()), &original);
    int copy = ::fcntl(original, F_DUPFD_CLOEXEC, 0);
    if (copy < 0)
      return fail(health::dial_error(address(), errno));
    cancel();
    on_socket_(copy);
  }

  std::function<void(const result<int>&)> on_socket_;
};

} // namespace

praetor::io::probe dial_socket(loop& on, const std::string& address,
                               std::function<void(const result<int>&)> done) {
  auto run = std::make_shared<socket_dial>(
      on.raw(), address, [&on, done = std::move(done)](auto& socket) {
        done(socket);
        on.drain();
      });
  run->start();
  return praetor::io::probe(std::move(run));
}

peer_socket::peer_socket(loop& on, int socket, praetor::io::tls_ptr ssl,
                         input_handler on_input)
    : client_socket(turns_of(on).clients, socket, read_buffer_bytes),
      tls_(std::move(ssl)), on_input_(std::move(on_input)) {}

void peer_socket::start(std::string greeting) {
  pending_ = std::move(greeting);
  set_reading(true);
  on_bytes({});
}

void peer_socket::write(std::string_view text) {
  pending_ += text;
  if (tls_.is_open())
    tls_.write(std::exchange(pending_, {}));
  std::vector<piece> pieces(1);
  pieces[0].head = tls_.take_outgoing();
  send(std::move(pieces));
}

void peer_socket::on_bytes(std::string_view bytes) {
  tls_.on_bytes(bytes);
  if (auto text = tls_.read(); !text.empty())
    on_input_(std::move(text));
  write({});
  if (!tls_.failure().empty())
    on_input_(fail(errc::bad_input, "tls: " + tls_.failure()));
  else if (tls_.was_ended())
    on_end(false);
}

void peer_socket::on_end(bool is_lost) {
  on_input_(fail(errc::io, is_lost ? "the connection was reset"
                                   : "the peer closed the connection"));
}

raw_connection::~raw_connection() {
  client_.close();
  server_.close();
  if (socket_ >= 0)
    ::close(socket_);
}

// SO_RCVLOWAT prevents wakeups for bytes that were already seen. A wakeup with
// fewer bytes therefore means that the client has closed the connection.
std::optional<bool> raw_connection::peek() {
  auto size = ::recv(socket_, read_buffer(), read_buffer_bytes,
                     MSG_PEEK | MSG_DONTWAIT);
  std::string_view bytes(read_buffer(), std::max<ssize_t>(size, 0));
  auto needed = static_cast<int>(peering::client_hello_size(bytes));
  bool is_final = size < awaited_bytes_ || size >= needed;
  awaited_bytes_ = is_final ? 1 : needed;
  if (::setsockopt(socket_, SOL_SOCKET, SO_RCVLOWAT, &awaited_bytes_,
                   sizeof awaited_bytes_) == 0 &&
      !is_final)
    return std::nullopt;
  return bytes.find(peering::alpn_protocols) != bytes.npos;
}

void raw_connection::classify(const std::function<void(bool)>& done) {
  int copy = ::fcntl(socket_, F_DUPFD_CLOEXEC, 0);
  if (copy < 0)
    return done(false);
  client_.open(loop_.raw(), copy, [this, done, &on = loop_] {
    if (auto is_peer = peek()) {
      client_.close();
      done(*is_peer);
      on.drain();
    }
  });
  client_.wait_for(UV_READABLE);
}

void raw_connection::relay(const std::string& address,
                           const std::function<void(const status&)>& done) {
  dial_ = dial_socket(loop_, address, [this, done](const result<int>& socket) {
    if (!socket)
      return done(socket.failure());
    auto carry = [this, done] {
      if (!tunnel_end::carry(client_, server_) || client_.has_ended_output())
        done({});
    };
    client_.open(loop_.raw(), release(), carry);
    server_.open(loop_.raw(), *socket, carry);
    carry();
  });
}

} // namespace praetor::actors::io
