#pragma once

// The protocol part of a TCP-based check: a TLS handshake, an HTTP/2 ping, or
// one after the other. Takes and returns bytes; the caller has the socket.

#include "actors/net/tls_client.hpp"
#include "protocol/health/h2ping.hpp"

#include <optional>

namespace praetor::io {

struct check_protocol_options {
  std::string host; // the host that is checked
  std::optional<tls_options> tls;
  bool pings = false;
};

class check_protocol {
public:
  /// At least one of TLS and ping must be wanted. `with` is needed for TLS.
  check_protocol(const check_protocol_options& wanted, tls_context* with);

  void on_bytes(std::string_view bytes);
  void on_end();
  /// Bytes for the peer; to be called at first and after every other call.
  std::string take_outgoing();

  /// Whether the peer has answered everything.
  bool is_done() const;
  /// Why it never will; empty while it may.
  std::string failure() const;
  /// Whether the connection is made, with TLS if wanted. The ping may be
  /// missing.
  bool is_connected() const { return !tls_ || tls_->is_open(); }

private:
  void pass_on();

  std::optional<tls_client> tls_;
  std::optional<health::h2_ping> ping_;
  std::string outgoing_; // without TLS
  std::string failure_;
};

} // namespace praetor::io
