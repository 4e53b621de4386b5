#pragma once

// A session's connection to its client. In production a TCP or Unix socket on
// libuv, in tests a list of what was written.

#include "http/connection.hpp"
#include "protocol/base/fair/client_id.hpp"
#include "protocol/base/time.hpp"

#include <string>
#include <vector>

namespace praetor::actors::io {

class byte_stream {
public:
  virtual ~byte_stream() = default;

  /// Queues the pieces; they are written in order.
  virtual void write(std::vector<http::connection::piece> pieces) = 0;
  /// Bytes that the kernel has not taken yet.
  virtual std::size_t queued_bytes() const = 0;
  /// Charges the connection to this client, with the bytes that the session
  /// holds besides the queued output (see `memory_holding`).
  virtual void hold(client_id client, std::size_t bytes, bool awaits_client) {}
  /// Says whether the connection is between two requests.
  virtual void set_idle(bool is_idle) {}
  /// Starts or stops reading from the client.
  virtual void set_reading(bool on) = 0;
  /// Sends what is queued, then closes our direction.
  virtual void finish() = 0;
  /// Closes both directions at once. The session gets no more messages from it.
  virtual void close() = 0;
  /// The peer's IP address in text form; empty for local sockets.
  virtual std::string peer_address() const = 0;
  /// Whether the TLS handshake is done; always true without TLS.
  virtual bool is_ready() const { return true; }
  /// How long an unfinished TLS handshake has been waiting for the client.
  virtual span handshake_silence() const { return span::max(); }
  /// How long the latest input has waited behind that of other clients.
  virtual span queue_delay() const { return {}; }
  /// True for the agent's own requests, which occupy no socket.
  virtual bool is_in_process() const { return false; }
  /// Says whether the client waits for changes, so that others are served
  /// first. Only sockets have such an order.
  virtual void be_patient(bool on) {}
};

} // namespace praetor::actors::io
