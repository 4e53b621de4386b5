#include "actors/net/tls_stream.hpp"

#include "protocol/base/assert.hpp"

#include <openssl/err.h>
#include <openssl/sslerr.h>

#include <array>
#include <utility>

namespace praetor::io {

std::string take_tls_error() {
  auto code = ERR_peek_last_error();
  auto* text = code ? ERR_reason_error_string(code) : nullptr;
  ERR_clear_error();
  return text ? text : "the peer closed the connection during the handshake";
}

tls_ptr make_tls(SSL_CTX& kind) {
  tls_ptr made(SSL_new(&kind));
  if (!made)
    return nullptr;
  auto* in = BIO_new(BIO_s_mem());
  auto* out = BIO_new(BIO_s_mem());
  if (!in || !out) {
    BIO_free(in);
    BIO_free(out);
    return nullptr;
  }
  SSL_set_bio(made.get(), in, out); // which owns both from here on
  return made;
}

tls_stream::tls_stream(tls_ptr ssl) : ssl_(std::move(ssl)) {
  PRAETOR_ASSERT(ssl_ != nullptr);
}

void tls_stream::on_bytes(std::string_view bytes) {
  if (!failure_.empty())
    return;
  if (!bytes.empty())
    BIO_write(SSL_get_rbio(ssl_.get()), bytes.data(),
              static_cast<int>(bytes.size()));
  if (!is_open_)
    shake_hands();
}

void tls_stream::shake_hands() {
  ERR_clear_error();
  int done = SSL_do_handshake(ssl_.get());
  is_open_ = done == 1;
  if (is_open_)
    return;
  auto why = SSL_get_error(ssl_.get(), done);
  if (why != SSL_ERROR_WANT_READ && why != SSL_ERROR_WANT_WRITE)
    fail();
}

void tls_stream::fail() {
  was_plain_http_ = ERR_GET_REASON(ERR_peek_last_error()) == SSL_R_HTTP_REQUEST;
  failure_ = take_tls_error();
  PRAETOR_ASSERT(!failure_.empty());
}

std::string tls_stream::take_outgoing() {
  std::string out;
  auto* from = SSL_get_wbio(ssl_.get());
  out.resize(BIO_ctrl_pending(from));
  if (out.empty())
    return out;
  auto count = BIO_read(from, out.data(), static_cast<int>(out.size()));
  out.resize(count > 0 ? static_cast<std::size_t>(count) : 0);
  return out;
}

void tls_stream::write(std::string_view text) {
  PRAETOR_ASSERT(is_open_);
  if (text.empty() || !failure_.empty())
    return;
  // This writes to memory: all of it, or the connection is broken.
  ERR_clear_error();
  auto count =
      SSL_write(ssl_.get(), text.data(), static_cast<int>(text.size()));
  if (count != static_cast<int>(text.size()))
    fail();
}

std::string tls_stream::read() {
  std::string out;
  std::array<char, SSL3_RT_MAX_PLAIN_LENGTH> part;
  while (is_open_ && failure_.empty()) {
    ERR_clear_error();
    auto count = SSL_read(ssl_.get(), part.data(), part.size());
    if (count > 0) {
      out.append(part.data(), static_cast<std::size_t>(count));
      continue;
    }
    auto why = SSL_get_error(ssl_.get(), count);
    was_ended_ = was_ended_ || why == SSL_ERROR_ZERO_RETURN;
    if (why == SSL_ERROR_SSL)
      fail();
    break;
  }
  return out;
}

void tls_stream::end() {
  if (is_open_ && failure_.empty())
    SSL_shutdown(ssl_.get());
}

} // namespace praetor::io
