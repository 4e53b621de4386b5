#pragma once

// The bytes that two nodes exchange over one socket of `link`. All numbers are
// little-endian. Both sides begin with one hello:
//
//     8 bytes "praetor\n" | u16 version | u8 lane | u64 incarnation
//     u8 size | cluster | u8 size | node id
//
// Frames follow, each of them:
//
//     u32 size of what follows | u8 kind | u64 id | u64 target | payload
//
// The payload is a message as CAF serializes it; that of a failure is u8 code |
// u64 category | the error's context as such a message. No length is trusted:
// each is checked before memory is reserved for it.
//
// A large body of a `remote_reply` precedes its answer in frames of the kind
// `part` (body_parts.hpp). An answer that reports a failure cancels them.

#include "actors/transport/carrier.hpp"
#include "protocol/base/ids.hpp"
#include "protocol/base/result.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::actors::io {

/// To be raised when an older node could misread what a newer one sends.
inline constexpr std::uint16_t link_version = 1;

/// Size of a batch of small messages at most, such as an append to a log,
inline constexpr std::size_t batch_bytes_max = 4u << 20;
/// and of one entry in it: Raft's largest proposal.
inline constexpr std::size_t entry_bytes_max = 8u << 20;
/// The largest frame: a batch that ends in a largest entry, and some names.
inline constexpr std::size_t frame_bytes_max =
    batch_bytes_max + entry_bytes_max + (64u << 10);

/// The largest hello.
inline constexpr std::size_t hello_bytes_max = 8 + 2 + 1 + 8 + 2 * (1 + 255);

/// Size of the length field, and of all bytes before the payload.
inline constexpr std::size_t frame_length_bytes = 4;
inline constexpr std::size_t frame_header_bytes = 21;

/// Larger buffers are freed after use.
inline constexpr std::size_t idle_buffer_bytes_max = 256u << 10;

/// The node at the other end, as it presents itself.
struct link_hello {
  /// Nodes of another cluster are refused. At most 255 bytes, like `node`.
  std::string cluster;
  node_id node;
  /// A different number each time the node starts.
  std::uint64_t incarnation = 0;
  priority by = priority::control;
  friend bool operator==(const link_hello&, const link_hello&) = default;
};

struct decoded_hello {
  link_hello hello;
  std::size_t size = 0;
};

std::string encode(const link_hello& hello);

/// Nothing while more bytes are needed.
result<std::optional<decoded_hello>> decode_hello(std::string_view bytes);

enum class frame_kind : std::uint8_t {
  ping,    // keeps the connection alive; `target` is a `ping_kind`
  message, // to the actor `target`, without an answer
  request, // to the actor `target`
  answer,  // to the request with this id
  failure, // the same, if the answer is an error
  part,    // of the answer's body; `target` is its size before compression
};
inline constexpr std::uint8_t frame_kinds = 6;

/// An unknown value counts as `keep_alive`.
enum class ping_kind : std::uint8_t {
  keep_alive,
  echo_request,
  echo,
  reconnect,   // the server now requires TLS with a client certificate
  takes_parts, // without it, a server of 0.6.0 sends no frames of that kind
  rest,        // no request is pending; see link_lifetime.cpp
};

struct frame_header {
  frame_kind kind = frame_kind::ping;
  /// The sender's number of a request, 0 for others.
  std::uint64_t id = 0;
  /// The name that a request or message is for, as an atom's value.
  std::uint64_t target = 0;
  friend bool operator==(const frame_header&, const frame_header&) = default;
};

/// Fills in the header of a frame whose payload is complete.
void put_header(std::vector<char>& out, std::size_t frame_at,
                const frame_header& header);

/// Decodes the header of one whole frame. The payload follows the first
/// `frame_header_bytes`.
result<frame_header> decode_header(std::string_view frame);

/// Checks that a payload has only types that CAF can decode safely. Refused are
/// types that nest without end, reserve as much memory as a length claims, or
/// name actors. The types of our own table and plain values remain.
status check_types(std::string_view payload);

/// Splits a stream of bytes into frames.
class frame_reader {
public:
  using on_frame = std::function<bool(std::string_view)>;

  /// Calls `found` for each frame that these bytes complete, until it returns
  /// false. After a failure the stream is of no use.
  status feed(std::string_view bytes, const on_frame& found);

  /// Bytes of an incomplete frame.
  std::size_t held() const { return held_.size(); }

private:
  /// Size of the frame that begins with these bytes; 0 while unknown.
  static result<std::size_t> frame_size(std::string_view bytes);
  status complete_held(std::string_view& bytes, const on_frame& found,
                       bool& more);

  std::string held_; // the beginning of one frame, never more than that
};

} // namespace praetor::actors::io
