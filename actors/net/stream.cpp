// The socket of an HTTP session. With TLS, a `tls_pipe` stands between the two.

#include "actors/base/log_line.hpp"
#include "actors/base/symptoms.hpp"
#include "actors/net/byte_stream.hpp"
#include "actors/net/charged_socket.hpp"
#include "actors/net/read_buffer.hpp"
#include "actors/net/socket_state.hpp"
#include "actors/net/sockets.hpp"
#include "actors/runtime/caf/tell.hpp"
#include "actors/runtime/turn.hpp"

namespace praetor::actors::io {
namespace {

using piece = http::connection::piece;

// A session with one ordinary request, and the buffers of OpenSSL.
constexpr std::size_t idle_session_bytes = 8U << 10;
constexpr std::size_t tls_session_bytes = 40U << 10;

class http_socket final : public charged_socket {
public:
  http_socket(loop& on, int socket, std::string peer,
              std::shared_ptr<connection_counts> counts, http_session_actor who,
              std::unique_ptr<tls_pipe> secure)
      : charged_socket(turns_of(on).clients, socket, read_buffer_bytes),
        loop_(on), peer_(std::move(peer)), counts_(std::move(counts)),
        who_(std::move(who)), secure_(std::move(secure)) {}

  void write(std::vector<piece> pieces) {
    count_output(pieces);
    if (secure_) {
      secure_->write(std::move(pieces));
      encrypt();
    } else {
      send(std::move(pieces));
    }
    update_charge();
  }

  // Of plain text with TLS.
  std::size_t queued() const override {
    return unsent() + (secure_ ? secure_->waiting() : 0);
  }

  // Until then nothing but the handshake has happened.
  bool is_ready() const { return !secure_ || secure_->is_open(); }

  span handshake_silence() const {
    if (!secure_ || !secure_->failure().empty())
      return span::max();
    return has_unread_input(descriptor()) ? span{} : loop_.now() - prompted_at_;
  }

  void finish() {
    if (!secure_)
      return shut_down();
    secure_->finish();
    encrypt();
  }

  void set_idle(bool is_idle) {
    using enum connection_activity;
    const auto active = is_patient_ ? watching : busy;
    set_activity(is_idle ? idle : active);
  }

  void be_patient(bool on) {
    is_patient_ = on;
    auto& turns = turns_of(loop_);
    move_to(on ? turns.watchers : turns.clients);
  }

  // The session gets no messages after this.
  void end() {
    who_ = http_session_actor{};
    if (is_closed())
      return;
    counts_->remove(peer_);
    close_charged();
  }

  const std::string& peer() const { return peer_; }

private:
  // Encrypts a part once the client has taken the one before it.
  void encrypt() {
    if (is_closed() || unsent() > 0)
      return;
    auto bytes = secure_->take_outgoing(tls_ahead_bytes_max);
    if (!bytes.empty() && !secure_->is_open())
      prompted_at_ = loop_.now();
    bool has_more = !bytes.empty() && secure_->waiting() > 0;
    std::vector<piece> one(1);
    one[0].head = std::move(bytes);
    send(std::move(one));
    if (has_more)
      ask_turn();
    if (secure_->has_ended())
      shut_down();
  }

  void on_sent() override {
    if (secure_)
      encrypt();
    if (is_ready())
      tell(at::written::value);
  }

  void on_bytes(std::string_view bytes) override {
    if (secure_)
      return on_secure_bytes(bytes);
    tell_received(std::string(bytes));
  }

  // The client may have ended its direction only, and still read ours.
  void on_end(bool is_lost) override {
    if (!is_lost && is_ready())
      tell_received({});
    else
      tell(at::closed::value);
  }

  // After a failed handshake the client gets the reason, and whatever it still
  // sends is dropped until it closes or its time is up.
  void on_secure_bytes(std::string_view bytes) {
    bool was_open = secure_->is_open();
    if (!secure_->failure().empty())
      return;
    auto text = secure_->on_bytes(bytes);
    encrypt();
    if (!text.empty())
      tell_received(std::move(text));
    auto& why = secure_->failure();
    if (!why.empty() && !was_open) {
      symptoms::count(symptoms::channel::http, symptoms::outcome::rejected,
                      "the TLS handshake failed: " + why, peer_);
      log::info("agent.http: TLS handshake failed: from={} error={}", peer_,
                why);
      return shut_down();
    }
    if (!why.empty() || secure_->was_ended()) {
      end_input();
      on_end(!why.empty());
    }
  }

  void tell_received(std::string bytes) {
    tell(at::received::value,
         received_bytes{std::make_shared<const std::string>(std::move(bytes))});
  }

  template <class... Ts>
  void tell(Ts&&... what) {
    if (who_)
      io::tell(who_, std::forward<Ts>(what)...);
  }

  loop& loop_;
  std::string peer_;
  std::shared_ptr<connection_counts> counts_;
  http_session_actor who_;
  std::unique_ptr<tls_pipe> secure_; // null without TLS
  bool is_patient_ = false;
  instant prompted_at_ =
      loop_.now(); // the accept, or our last handshake message
};

// The session's handle to the socket, which is closed when this is destroyed.
class owned_stream final : public byte_stream {
public:
  explicit owned_stream(std::shared_ptr<http_socket> socket)
      : socket_(std::move(socket)) {}
  ~owned_stream() override { close(); }
  void write(std::vector<piece> pieces) override {
    if (socket_ && !pieces.empty())
      socket_->write(std::move(pieces));
  }
  std::size_t queued_bytes() const override {
    return socket_ ? socket_->queued() : 0;
  }
  void hold(client_id client, std::size_t bytes, bool awaits_client) override {
    if (socket_)
      socket_->hold(client, bytes, awaits_client);
  }
  void set_idle(bool is_idle) override {
    if (socket_)
      socket_->set_idle(is_idle);
  }
  void set_reading(bool on) override {
    if (socket_)
      socket_->set_reading(on);
  }
  void be_patient(bool on) override {
    if (socket_)
      socket_->be_patient(on);
  }
  void finish() override {
    if (socket_)
      socket_->finish();
  }
  void close() override {
    if (auto socket = std::exchange(socket_, nullptr))
      socket->end();
  }
  std::string peer_address() const override {
    return socket_ ? socket_->peer() : "";
  }
  bool is_ready() const override { return socket_ && socket_->is_ready(); }
  span queue_delay() const override {
    return socket_ ? socket_->queue_delay() : span{};
  }
  span handshake_silence() const override {
    return socket_ ? socket_->handshake_silence() : span::max();
  }

private:
  std::shared_ptr<http_socket> socket_;
};

} // namespace

std::unique_ptr<byte_stream>
make_stream(loop& on, int socket, std::string peer,
            std::shared_ptr<connection_counts> counts, http_session_actor who,
            std::unique_ptr<tls_pipe> secure, memory_use use) {
  PRAETOR_ASSERT(on.on_thread());
  const socket_account account{use, client_at(peer),
                               idle_session_bytes +
                                   (secure ? tls_session_bytes : 0),
                               use == memory_use::request};
  auto made = std::make_shared<http_socket>(on, socket, std::move(peer),
                                            std::move(counts), std::move(who),
                                            std::move(secure));
  made->start(on, account);
  return std::make_unique<owned_stream>(std::move(made));
}

} // namespace praetor::actors::io
