#include "actors/proxies/tunnel_end.hpp"

#include "http/pki/certificates.hpp"
#include "protocol/base/bytes.hpp"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <map>
#include <mutex>
#include <netinet/tcp.h>
#include <unistd.h>
#include <utility>

namespace praetor::actors::io {
namespace {

// Read at once: four records of TLS.
constexpr std::size_t tunnel_read_bytes = 64 * 1024;
// For so long after a proxy has proven its certificate, its connections resume
// that session. New roots or an own new certificate end all sessions.
constexpr long session_seconds = 300;
constexpr std::size_t sessions_max = 1024;

// The newest session with each proxy that was called. It belongs to a context.
class known_sessions {
public:
  static int slot() {
    static int own = SSL_CTX_get_ex_new_index(
        0, nullptr, nullptr, nullptr,
        [](void*, void* kept, CRYPTO_EX_DATA*, int, long, void*) {
          delete static_cast<known_sessions*>(kept);
        });
    return own;
  }
  static known_sessions& of(SSL& tls) {
    return *static_cast<known_sessions*>(
        SSL_CTX_get_ex_data(SSL_get_SSL_CTX(&tls), slot()));
  }

  // OpenSSL marks a session as spent, so each connection has a copy.
  void keep(SSL& from, const SSL_SESSION& session) {
    std::lock_guard guard(mutex_);
    if (by_peer_.size() >= sessions_max)
      by_peer_.clear();
    by_peer_[peer_of(from)] = copy_of(session);
  }
  void offer(SSL& to) {
    std::lock_guard guard(mutex_);
    if (auto found = by_peer_.find(peer_of(to));
        found != by_peer_.end() && found->second)
      SSL_set_session(&to, copy_of(*found->second).get());
  }

private:
  using session_ptr = std::shared_ptr<SSL_SESSION>;

  static session_ptr copy_of(const SSL_SESSION& session) {
    return {SSL_SESSION_dup(&session), SSL_SESSION_free};
  }
  static std::string peer_of(SSL& tls) {
    sockaddr_storage at{};
    socklen_t size = sizeof at;
    ::getpeername(SSL_get_fd(&tls), reinterpret_cast<sockaddr*>(&at), &size);
    auto* name = SSL_get_servername(&tls, TLSEXT_NAMETYPE_host_name);
    return std::string(reinterpret_cast<char*>(&at), size) + (name ? name : "");
  }

  std::mutex mutex_; // the loops share a context
  std::map<std::string, session_ptr> by_peer_;
};

// A resumed session would otherwise be good for a new time, and so for ever.
int on_session(SSL* tls, SSL_SESSION* session) {
  if (SSL_is_server(tls) == 0 && SSL_session_reused(tls) == 0)
    known_sessions::of(*tls).keep(*tls, *session);
  return 0;
}

// The same for those who call: they get no ticket in return for a ticket.
SSL_TICKET_RETURN on_ticket(SSL*, SSL_SESSION*, const unsigned char*,
                            std::size_t, SSL_TICKET_STATUS is, void*) {
  return is == SSL_TICKET_SUCCESS || is == SSL_TICKET_SUCCESS_RENEW
             ? SSL_TICKET_RETURN_USE
             : SSL_TICKET_RETURN_IGNORE_RENEW;
}

} // namespace

void tunnel_end::prepare(SSL_CTX& tls) {
  SSL_CTX_set_mode(&tls, SSL_MODE_ENABLE_PARTIAL_WRITE |
                             SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
                             SSL_MODE_NO_AUTO_CHAIN);
  SSL_CTX_set_options(&tls, SSL_OP_IGNORE_UNEXPECTED_EOF);
  // Those of Envoy. A machine may prefer others, which take milliseconds.
  SSL_CTX_set1_groups_list(&tls, "X25519:P-256");
  constexpr unsigned char purpose[] = "mesh";
  SSL_CTX_set_session_id_context(&tls, purpose, sizeof purpose);
  SSL_CTX_set_session_cache_mode(&tls, SSL_SESS_CACHE_CLIENT |
                                           SSL_SESS_CACHE_NO_INTERNAL);
  SSL_CTX_set_timeout(&tls, session_seconds);
  SSL_CTX_set_num_tickets(&tls, 1);
  SSL_CTX_set_ex_data(&tls, known_sessions::slot(), new known_sessions);
  SSL_CTX_sess_set_new_cb(&tls, on_session);
  SSL_CTX_set_session_ticket_cb(&tls, nullptr, on_ticket, nullptr);
  SSL_CTX_set_read_ahead(&tls, 1); // one system call for a record, not two
}

void tunnel_end::open(uv_loop_t* loop, int socket,
                      std::function<void()> ready) {
  PRAETOR_ASSERT(!poll_);
  int on = 1;
  ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  ::setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  socket_ = socket;
  ready_ = std::move(ready);
  poll_ = new uv_poll_t;
  int failed = uv_poll_init(loop, poll_, socket);
  PRAETOR_ASSERT(failed == 0);
  poll_->data = this;
}

void tunnel_end::close() {
  if (!poll_)
    return;
  uv_close(reinterpret_cast<uv_handle_t*>(std::exchange(poll_, nullptr)),
           [](uv_handle_t* old) { delete reinterpret_cast<uv_poll_t*>(old); });
  tls_ = nullptr;
  ::close(socket_);
  events_ = 0;
  is_readable_ = false;
}

void tunnel_end::wait_for(int events) {
  if (std::exchange(events_, events) == events)
    return;
  uv_poll_start(poll_, events, [](uv_poll_t* poll, int status, int found) {
    auto& self = *static_cast<tunnel_end*>(poll->data);
    // After an error libuv waits no more. What came before it is still read,
    // and then the error itself.
    if (status < 0)
      self.events_ = 0;
    self.is_readable_ = status < 0 || (found & UV_READABLE) != 0;
    auto ready = self.ready_; // which may open this end anew
    ready();
  });
}

int tunnel_end::socket_error() const {
  int why = 0;
  socklen_t size = sizeof why;
  return ::getsockopt(socket_, SOL_SOCKET, SO_ERROR, &why, &size) == 0 ? why
                                                                       : errno;
}

bool tunnel_end::secure(SSL_CTX& tls, const char* server_name) {
  tls_.reset(SSL_new(&tls));
  if (!tls_ || SSL_set_fd(tls_.get(), socket_) != 1)
    return false;
  if (server_name) {
    SSL_set_tlsext_host_name(tls_.get(), server_name);
    SSL_set_connect_state(tls_.get());
    known_sessions::of(*tls_).offer(*tls_);
  } else {
    SSL_set_accept_state(tls_.get());
  }
  return true;
}

result<bool> tunnel_end::shake_hands() {
  ERR_clear_error();
  int returned = SSL_do_handshake(tls_.get());
  if (returned == 1)
    return true;
  int why = SSL_get_error(tls_.get(), returned);
  if (why != SSL_ERROR_WANT_READ && why != SSL_ERROR_WANT_WRITE)
    return fail(errc::io,
                why == SSL_ERROR_SSL
                    ? praetor::io::take_tls_error()
                    : "the connection was closed during the TLS handshake");
  wait_for(why == SSL_ERROR_WANT_READ ? UV_READABLE : UV_WRITABLE);
  return false;
}

std::string tunnel_end::peer_uri() const {
  std::string out;
  if (auto* shown = SSL_get0_peer_certificate(tls_.get()))
    http::has_subject_name(*shown, GEN_URI, [&](std::string_view name) {
      out = name;
      return true;
    });
  return out;
}

// Finds out why a call has moved no bytes.
void tunnel_end::note_no_progress(long returned) {
  if (!tls_) {
    input_ended_ |= returned == 0;
    has_failed_ |= returned < 0 && errno != EAGAIN && errno != EINTR;
    return;
  }
  int why = SSL_get_error(tls_.get(), static_cast<int>(returned));
  if (why == SSL_ERROR_WANT_WRITE)
    wants_room_ = true;
  // OpenSSL says the same of a write that fails after the end of the input.
  else if (why == SSL_ERROR_ZERO_RETURN && !input_ended_)
    input_ended_ = true;
  else if (why != SSL_ERROR_WANT_READ)
    has_failed_ = true;
  if (has_failed_)
    ERR_clear_error(); // it would be taken for another connection's
}

std::size_t tunnel_end::read(char* to, std::size_t size) {
  long got = tls_ ? SSL_read(tls_.get(), to, static_cast<int>(size))
                  : ::read(socket_, to, size);
  if (got <= 0)
    note_no_progress(got);
  return static_cast<std::size_t>(std::max(got, 0L));
}

std::size_t tunnel_end::write(std::string_view bytes) {
  std::size_t done = 0;
  while (done < bytes.size()) {
    auto rest = bytes.substr(done);
    long sent =
        tls_ ? SSL_write(tls_.get(), rest.data(), static_cast<int>(rest.size()))
             : ::send(socket_, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (sent <= 0) {
      note_no_progress(-1);
      break;
    }
    done += static_cast<std::size_t>(sent);
  }
  return done;
}

// The other direction goes on: a client may wait for its answer.
void tunnel_end::end_output() {
  if (tls_ && SSL_shutdown(tls_.get()) < 0)
    return note_no_progress(-1);
  ::shutdown(socket_, SHUT_WR);
  output_ended_ = true;
}

// One buffer a turn, so that no connection keeps the loop; and the records that
// TLS holds already, of which the socket would not tell.
void tunnel_end::pass_to(tunnel_end& other) {
  char buffer[tunnel_read_bytes];
  if (!other.unsent_.empty()) {
    other.unsent_.erase(0, other.write(other.unsent_));
    if (other.unsent_.empty())
      release_capacity(other.unsent_);
  }
  for (std::size_t moved = 0; other.unsent_.empty() && !input_ended_;) {
    bool holds_more = tls_ && SSL_has_pending(tls_.get()) == 1;
    if (!std::exchange(is_readable_, false) && !holds_more)
      break;
    if (moved >= sizeof buffer) {
      other.wants_room_ = true; // brings us back in the next turn
      break;
    }
    std::string_view got(buffer, read(buffer, sizeof buffer));
    if (got.empty())
      break;
    other.unsent_ = got.substr(other.write(got));
    moved += got.size();
  }
  if (input_ended_ && other.unsent_.empty() && !other.output_ended_)
    other.end_output();
}

bool tunnel_end::carry(tunnel_end& a, tunnel_end& b) {
  a.wants_room_ = b.wants_room_ = false;
  a.pass_to(b);
  b.pass_to(a);
  if (a.has_failed_ || b.has_failed_ || (a.output_ended_ && b.output_ended_))
    return false;
  for (auto [one, other] : {std::pair(&a, &b), std::pair(&b, &a)})
    one->wait_for(
        (!one->input_ended_ && other->unsent_.empty() ? UV_READABLE : 0) |
        (one->wants_room_ || !one->unsent_.empty() ? UV_WRITABLE : 0));
  return true;
}

} // namespace praetor::actors::io
