#pragma once

// The messages between peers. Inside TLS, each is its length (4 bytes, little
// endian), its position in `frame` (1 byte) and its fields.
//
// The dialer sends `hello`, and the acceptor replies `welcome` or `goodbye`.
// Both sides then send their `inventory`, and receive `update`s against it.

#include "protocol/model/peering/peering_change.hpp"

namespace praetor::peering {

/// The ALPN list (RFC 7301) that sets a peer apart from gRPC clients on the
/// same port. It names the version of this protocol.
inline constexpr std::string_view alpn_protocols = "\x11praetor-peering/1";

/// The size of the TLS record that starts with these bytes, as far as known.
std::size_t client_hello_size(std::string_view bytes);

/// The limits before and after authentication.
inline constexpr std::size_t handshake_bytes_max = 1024;
inline constexpr std::size_t frame_bytes_max = std::size_t{4} << 20;

struct hello {
  std::string peering_id; // the acceptor's
  std::string stream_secret;
  /// If set, the connection only exchanges this secret for `stream_secret`.
  std::string token_secret;
  std::string datacenter;
  /// Of a dialer that was recovered or restored, and may therefore be a copy.
  /// Other dialers send none.
  std::uint64_t generation = 0;
};

struct welcome {};

struct goodbye {
  std::string reason;
  bool is_denied = false;  // the same secret will never be accepted
  bool is_deleted = false; // the sender does not have the peering
};

inline goodbye deleted() {
  return {"the peering was deleted", true, true};
}

/// Whether an acceptor has failed to read a `hello` with a generation.
bool is_unreadable_hello(const goodbye& farewell);

struct inventory_item {
  model::imported_instance_key key;
  std::string digest;
};

/// A part of the list of instances that the sender has imported.
struct inventory {
  std::vector<inventory_item> items;
  bool is_last = false;
};

struct update {
  model::peering_import batch;        // the receiver sets `peering_id`
  std::vector<std::string> addresses; // to dial; empty: unchanged
  bool is_complete = false;           // the sender had no further changes
};

/// The oldest unacknowledged update is stored.
struct acknowledgement {};

struct heartbeat {};

using frame = std::variant<hello, welcome, goodbye, inventory, update,
                           acknowledgement, heartbeat>;

std::string encode_frame(const frame& message);

/// Equal for an exported instance and for the copy that a peer stores.
std::string canonical_bytes(model::imported_instance instance);

class frame_reader {
public:
  void append(std::string_view bytes);
  /// Returns nothing until a whole frame has arrived. An error is final.
  result<std::optional<frame>> next(std::size_t bytes_max);

private:
  std::string buffer_;
  std::size_t consumed_ = 0;
};

} // namespace praetor::peering
