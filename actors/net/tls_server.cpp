#include "actors/net/tls_server.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <utility>

namespace praetor::actors::io {
namespace {

// The one protocol of each kind of port, as ALPN lists it (RFC 7301, section
// 3.1): its length, then its name.
constexpr unsigned char http1_list[] = "\x08http/1.1";
constexpr unsigned char http2_list[] = "\x02h2";

// The response of Go's servers to a client that does not use TLS.
constexpr const char* plain_answer =
    "HTTP/1.0 400 Bad Request\r\n\r\n"
    "Client sent an HTTP request to an HTTPS server.\n";

// If a client offers no protocol of ours, the handshake goes on without one:
// some clients offer only HTTP/2 and speak HTTP/1.1 all the same.
int choose_protocol(SSL*, const unsigned char** chosen, unsigned char* size,
                    const unsigned char* offered, unsigned offered_size,
                    void* list) {
  auto* spoken = static_cast<const unsigned char*>(list);
  unsigned char* found = nullptr;
  auto how = SSL_select_next_proto(&found, size, spoken, spoken[0] + 1u,
                                   offered, offered_size);
  if (how != OPENSSL_NPN_NEGOTIATED)
    return SSL_TLSEXT_ERR_NOACK;
  *chosen = found;
  return SSL_TLSEXT_ERR_OK;
}

} // namespace

result<std::shared_ptr<const tls_server>>
tls_server::make(const tls_identity& own, const tls_protocol_settings& how,
                 serves what) {
  bool is_grpc = what == serves::grpc;
  auto made = make_tls_context(TLS_server_method(), own, how);
  if (!made)
    return made.failure();
  auto& on = **made;
  auto* spoken = is_grpc ? http2_list : http1_list;
  SSL_CTX_set_session_id_context(&on, spoken, spoken[0] + 1u);
  SSL_CTX_set_alpn_select_cb(&on, choose_protocol,
                             const_cast<unsigned char*>(spoken));
  if (how.verify_incoming)
    if (auto ok = demand_certificates(on, own); !ok)
      return ok.failure();
  return std::shared_ptr<const tls_server>(new tls_server(*std::move(made)));
}

praetor::io::tls_ptr tls_server::accept() const {
  auto made = praetor::io::make_tls(*kind_);
  if (made)
    SSL_set_accept_state(made.get());
  return made;
}

std::string tls_pipe::on_bytes(std::string_view bytes) {
  std::string text;
  while (!bytes.empty() && failure().empty()) {
    stream_.on_bytes(bytes.substr(0, tls_part_bytes));
    bytes.remove_prefix(std::min(bytes.size(), tls_part_bytes));
    text += stream_.read();
  }
  return text;
}

void tls_pipe::write(std::vector<piece> pieces) {
  if (is_ending_)
    return;
  for (auto& one : pieces) {
    auto size = one.head.size() + (one.body ? one.body->size() : 0);
    if (size == 0)
      continue;
    waiting_ += size;
    pieces_.push_back(std::move(one));
  }
}

// The rest of the first piece: of its head, then of its body.
std::string_view tls_pipe::front() const {
  auto& one = pieces_.front();
  if (taken_ < one.head.size())
    return std::string_view(one.head).substr(taken_);
  PRAETOR_ASSERT(one.body);
  return std::string_view(*one.body).substr(taken_ - one.head.size());
}

void tls_pipe::drop(std::size_t count) {
  PRAETOR_ASSERT(count <= waiting_);
  waiting_ -= count;
  taken_ += count;
  auto& one = pieces_.front();
  if (taken_ < one.head.size() + (one.body ? one.body->size() : 0))
    return;
  pieces_.pop_front();
  taken_ = 0;
}

std::string tls_pipe::take_outgoing(std::size_t room) {
  auto out = stream_.take_outgoing();
  if (stream_.was_plain_http() && !std::exchange(has_told_plain_, true))
    out += plain_answer;
  if (!is_open())
    return out;
  while (waiting_ > 0 && out.size() < room && failure().empty()) {
    auto next = front().substr(0, std::min(room - out.size(), tls_part_bytes));
    stream_.write(next);
    drop(next.size());
    out += stream_.take_outgoing();
  }
  if (waiting_ == 0 && is_ending_ && !std::exchange(has_ended_, true)) {
    stream_.end();
    out += stream_.take_outgoing();
  }
  return out;
}

} // namespace praetor::actors::io
