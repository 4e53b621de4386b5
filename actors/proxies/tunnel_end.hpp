#pragma once

// One socket of a tunnel, with or without TLS.

#include "actors/net/tls_stream.hpp"
#include "protocol/base/result.hpp"

#include <uv.h>

#include <functional>

namespace praetor::actors::io {

class tunnel_end {
public:
  tunnel_end() = default;
  tunnel_end(const tunnel_end&) = delete;
  tunnel_end& operator=(const tunnel_end&) = delete;

  /// Sets what a context needs to be used here.
  static void prepare(SSL_CTX& tls);

  /// Takes the socket over. `ready` is called for what `wait_for` names.
  void open(uv_loop_t* loop, int socket, std::function<void()> ready);
  /// It may be opened again.
  void close();
  void wait_for(int events);
  /// What came of connecting, as an errno.
  int socket_error() const;

  /// As the client that asks for that name; without one, as the server.
  bool secure(SSL_CTX& tls, const char* server_name);
  /// True once it is done; until then it waits for the socket.
  result<bool> shake_hands();
  std::string peer_uri() const;
  bool has_ended_output() const { return output_ended_; }

  /// Moves what can be moved in both directions, and waits for more. False once
  /// both have ended, or one has failed.
  static bool carry(tunnel_end& a, tunnel_end& b);

private:
  void note_no_progress(long returned);
  std::size_t read(char* to, std::size_t size);
  std::size_t write(std::string_view bytes);
  void end_output();
  void pass_to(tunnel_end& other);

  int socket_ = -1;
  uv_poll_t* poll_ = nullptr;
  int events_ = 0;
  std::function<void()> ready_;
  praetor::io::tls_ptr tls_;
  std::string unsent_; // while there is some, the other end is not read
  bool is_readable_ = false;
  bool wants_room_ = false; // TLS has something of its own to send
  bool input_ended_ = false;
  bool output_ended_ = false;
  bool has_failed_ = false;
};

} // namespace praetor::actors::io
