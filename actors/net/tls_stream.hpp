#pragma once

// One end of a TLS connection, without a socket: the peer's bytes go in, bytes
// for the peer come out. Used on one thread.

#include <openssl/ssl.h>

#include <memory>
#include <string>
#include <string_view>

namespace praetor::io {

struct tls_deleter {
  void operator()(SSL_CTX* x) const { SSL_CTX_free(x); }
  void operator()(SSL* x) const { SSL_free(x); }
};

using tls_ptr = std::unique_ptr<SSL, tls_deleter>;

/// Creates a connection over memory; the caller chooses the client's or the
/// server's end. Null if there is no memory.
tls_ptr make_tls(SSL_CTX& kind);

/// Returns OpenSSL's newest error on this thread, and clears it.
std::string take_tls_error();

class tls_stream {
public:
  /// `ssl` comes from `make_tls`, with its end chosen.
  explicit tls_stream(tls_ptr ssl);

  /// Takes bytes from the peer. Without any, a client begins the handshake.
  void on_bytes(std::string_view bytes);
  /// Bytes for the peer; to be called after every other call.
  std::string take_outgoing();

  bool is_open() const { return is_open_; }
  /// Why there is no connection, in OpenSSL's words; empty while there may be
  /// one. `take_outgoing` then has the alert for the peer.
  const std::string& failure() const { return failure_; }
  /// Whether it failed because the peer sent plain HTTP.
  bool was_plain_http() const { return was_plain_http_; }

  /// Sends text to the peer, once the connection is open.
  void write(std::string_view text);
  /// Returns all text that has arrived from the peer.
  std::string read();
  /// Whether the peer has ended its text.
  bool was_ended() const { return was_ended_; }
  /// Ends our text.
  void end();

  SSL* raw() const { return ssl_.get(); }

private:
  void shake_hands();
  void fail();

  tls_ptr ssl_;
  std::string failure_;
  bool is_open_ = false;
  bool was_ended_ = false;
  bool was_plain_http_ = false;
};

} // namespace praetor::io
