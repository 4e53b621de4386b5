#pragma once

// The sockets of cluster peering. They are all used on one loop's thread.

#include "actors/net/client_socket.hpp"
#include "actors/net/tls_stream.hpp"
#include "actors/probes/probe.hpp"
#include "actors/proxies/tunnel_end.hpp"
#include "actors/runtime/loop.hpp"

namespace praetor::actors::io {

/// Connects to "host:port". `done` receives a socket that it must close, and is
/// not called once the probe has been destroyed.
praetor::io::probe dial_socket(loop& on, const std::string& address,
                               std::function<void(const result<int>&)> done);

/// A TLS connection to a peer. The owner must call `close`.
class peer_socket final : public client_socket {
public:
  /// Receives decrypted bytes, or the reason why the connection ended.
  using input_handler = std::function<void(const result<std::string>&)>;

  peer_socket(loop& on, int socket, praetor::io::tls_ptr ssl,
              input_handler on_input);

  /// Starts the handshake, and sends `greeting` if that succeeds.
  void start(std::string greeting);
  void write(std::string_view text);

private:
  void on_bytes(std::string_view bytes) override;
  void on_end(bool is_lost) override;
  void on_sent() override {}

  praetor::io::tls_stream tls_;
  input_handler on_input_;
  std::string pending_; // written before the end of the handshake
};

/// An accepted connection whose TLS this server has not terminated.
class raw_connection {
public:
  raw_connection(loop& on, int socket) : loop_(on), socket_(socket) {}
  raw_connection(const raw_connection&) = delete;
  raw_connection& operator=(const raw_connection&) = delete;
  ~raw_connection();

  /// Waits for the ClientHello without consuming it, and reports whether it
  /// comes from a peer. Both callbacks may destroy this object.
  void classify(const std::function<void(bool is_peer)>& done);
  /// Copies bytes to and from another server until either side closes.
  void relay(const std::string& address,
             const std::function<void(const status&)>& done);
  /// Hands the socket over to the caller.
  int release() { return std::exchange(socket_, -1); }

private:
  std::optional<bool> peek();

  loop& loop_;
  int socket_;
  int awaited_bytes_ = 1;
  tunnel_end client_;
  tunnel_end server_;
  praetor::io::probe dial_;
};

} // namespace praetor::actors::io
