#pragma once

// The server's end of TLS: `tls_server` is shared by all connections, and a
// `tls_pipe` stands between the socket and the session of one.

#include "actors/net/byte_stream.hpp"
#include "actors/net/tls_context.hpp"

#include <deque>

namespace praetor::actors::io {

/// Bytes that are encrypted before the kernel has taken earlier ones: a few
/// records. The rest of a response waits in plain text, which clients that get
/// the same response share.
inline constexpr std::size_t tls_ahead_bytes_max = 64 * 1024;

/// Bytes that OpenSSL gets at once: about a record, because its buffers grow
/// with the input and never shrink.
inline constexpr std::size_t tls_part_bytes = 16 * 1024;

/// The certificate that clients see, and whether they must present one. Any
/// thread; unchanged once it is made.
class tls_server {
public:
  enum class serves { https, grpc };

  /// Uses the node's certificates as the settings say.
  static result<std::shared_ptr<const tls_server>>
  make(const tls_identity& own, const tls_protocol_settings& how,
       serves what = serves::https);

  /// Creates our end of a client's connection; null if there is no memory.
  praetor::io::tls_ptr accept() const;

private:
  explicit tls_server(tls_context_ptr kind) : kind_(std::move(kind)) {}

  tls_context_ptr kind_;
};

/// One connection. Responses wait in it in plain text and are encrypted piece
/// by piece, as the client reads.
class tls_pipe {
public:
  using piece = http::connection::piece;

  explicit tls_pipe(praetor::io::tls_ptr ssl) : stream_(std::move(ssl)) {}

  /// Takes bytes from the client and returns the text in them.
  std::string on_bytes(std::string_view bytes);
  /// Queues parts of responses, in order; ignored after `finish`.
  void write(std::vector<piece> pieces);
  /// Ends our side after everything queued, and tells the client.
  void finish() { is_ending_ = true; }
  /// Whether everything, the end included, has been encrypted.
  bool has_ended() const { return has_ended_; }

  /// Bytes for the client, about this many at most.
  std::string take_outgoing(std::size_t room);
  /// Bytes of answers that are not encrypted yet.
  std::size_t waiting() const { return waiting_; }

  bool is_open() const { return stream_.is_open(); }
  /// Whether the client has ended its text.
  bool was_ended() const { return stream_.was_ended(); }
  const std::string& failure() const { return stream_.failure(); }

private:
  std::string_view front() const;
  void drop(std::size_t count);

  praetor::io::tls_stream stream_;
  std::deque<piece> pieces_;
  std::size_t taken_ = 0; // of the first piece
  std::size_t waiting_ = 0;
  bool is_ending_ = false;
  bool has_ended_ = false;
  bool has_told_plain_ = false;
};

} // namespace praetor::actors::io
