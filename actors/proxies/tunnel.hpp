#pragma once

// The connections of the built-in proxy. Each joins a plain socket with one
// that has mutual TLS, and holds no buffer while both sides keep up.

#include "actors/net/tls_context.hpp"
#include "http/xds/tunnels.hpp"
#include "protocol/base/prng.hpp"

#include <uv.h>

#include <set>

namespace praetor::actors::io {

/// Connections on one loop; further ones are closed at once.
inline constexpr std::size_t tunnels_max = 65'536;
/// Instances that one connection tries. Nothing was sent to those that failed.
inline constexpr std::size_t tunnel_attempts_max = 3;

/// A plan with its certificates. Any thread; unchanged once it is made.
struct tunnel_setup {
  /// The sessions of `before` go on if the certificates and the rules for TLS
  /// are the same.
  static result<std::shared_ptr<const tunnel_setup>>
  make(http::xds::tunnel_plan plan, const tunnel_setup* before);

  http::xds::tunnel_plan plan;
  std::shared_ptr<SSL_CTX> incoming;
  std::shared_ptr<SSL_CTX> outgoing;
};
using tunnel_setup_ptr = std::shared_ptr<const tunnel_setup>;

/// Those of one loop, on its thread.
class tunnels {
public:
  tunnels(uv_loop_t* loop, std::uint64_t seed) : loop_(loop), chance_(seed) {}

  /// Also ends the open connections that intentions no longer allow.
  void use(tunnel_setup_ptr next);
  /// Takes a socket that the listener at that place has accepted.
  void open(int socket, const std::string& address, int port);
  void close_all();

private:
  class tunnel;

  uv_loop_t* loop_;
  prng chance_;
  tunnel_setup_ptr setup_;
  std::set<tunnel*> open_; // each deletes itself
};

} // namespace praetor::actors::io
