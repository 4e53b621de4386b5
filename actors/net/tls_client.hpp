#pragma once

// The client's end of a TLS connection, without a socket: the peer's bytes go
// in, bytes for the peer come out. Used on one thread.

#include "actors/net/probe_rules.hpp"
#include "actors/net/tls_stream.hpp"
#include "protocol/base/result.hpp"

#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace praetor::io {

/// Shared by the TLS connections of one agent's checks.
class tls_context {
public:
  explicit tls_context(probe_rules_ptr rules);

  /// A connection yet to be configured, with the certificates that the files
  /// hold now.
  result<tls_ptr> connection(bool verifies);
  const probe_rules& rules() const { return *rules_; }

private:
  probe_rules_ptr rules_;
  std::unique_ptr<SSL_CTX, tls_deleter> context_;
};

class tls_client {
public:
  /// `host` is the host that is called. `protocol` is offered by ALPN (RFC
  /// 7301), unless it is empty.
  tls_client(tls_context& with, const tls_options& wanted,
             std::string_view host, std::string_view protocol);

  /// Takes bytes from the peer. `take_outgoing` has the hello for it before.
  void on_bytes(std::string_view bytes);
  /// Bytes for the peer; to be called after every other call.
  std::string take_outgoing();

  bool is_open() const { return stream_ && stream_->is_open(); }
  /// Why there is no connection; empty while there may be one.
  const std::string& failure() const { return failure_; }

  /// Sends text to the peer, once the connection is open.
  void write(std::string_view text);
  /// Returns all text that has arrived from the peer.
  std::string read();
  /// Whether the peer has ended its text.
  bool was_ended() const { return stream_ && stream_->was_ended(); }

private:
  void name_peer(SSL& ssl, const tls_options& wanted);
  void note_failure();

  std::optional<tls_stream> stream_;
  std::string host_; // the name that the certificate must have
  std::string failure_;
};

} // namespace praetor::io
