#pragma once

// The server's side of one HTTP/1.1 connection, without the socket: bytes in,
// requests out; responses in, bytes out (RFC 9112).
//
// One request is open at a time, from `next` to the end of its answer. What
// the client sends ahead waits as bytes, so that answers, errors and
// "100 Continue" come out in order by construction. An idle connection owns no
// heap: the parser lives only while a request arrives.
//
// The caller's loop:
//   receive(bytes); while (auto x = next()) {... respond() or later ...};
//   write take_output(); if closing(), shut down after the flush.
// After every call, look at take_output() and next() again. Call `next` only
// while the socket's write queue is short: that is what bounds the output.
// On closing(), go on reading (and handing in) for half a second while
// wants_read(): closing on unread bytes would reset the connection and could
// destroy the answer on its way.

#include "http/message.hpp"
#include "http/transfer_step.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::http {

/// As the limit of a body: it may have any size, because its request is handed
/// out with the first chunk of it.
inline constexpr std::uint64_t streamed_body = UINT64_MAX;

/// Shared by all connections of a listener; must outlive them.
struct limits {
  /// Request line and headers, as Go's server: 1 MiB and a buffer's slop.
  std::size_t header_bytes = (std::size_t{1} << 20) + 4096;
  /// A header costs 64 bytes: a head of ":\n" lines must not become sixteen
  /// times its size in memory.
  std::size_t header_count = 4096;
  /// The largest value of a key is 512 KiB; the slack lets a handler of JSON
  /// say in its own words what is too large.
  std::uint64_t body_bytes = (512 + 64) * 1024;
  /// If set, asked with the finished head (no body yet) instead.
  std::function<std::uint64_t(const request&)> body_bytes_for;
  /// A longer body is read only after `take_body`.
  std::uint64_t open_body_bytes = UINT64_MAX;
  /// How much of an unwanted body is thrown away so that a client which
  /// writes all before it reads gets its answer.
  std::uint64_t drain_bytes = std::uint64_t{16} << 20;
  /// One line of a chunk's size, or all trailers: nobody needs more.
  std::size_t chunk_line_bytes = 16 * 1024;
  /// How much may wait behind an open request before wants_read() says no.
  std::size_t read_ahead_bytes = 64 * 1024;
  /// How much of a `streamed_body` is buffered.
  std::size_t body_chunk_bytes = transfer_chunk_bytes;
};

/// The memory of a request's target and headers.
std::size_t head_bytes(const request& parsed);

class connection {
public:
  /// Output to be written in order: first the head, then the body. Large
  /// bodies are shared, never copied.
  struct piece {
    std::string head;
    std::shared_ptr<const std::string> body;
  };

  /// Both must outlive the connection. The date is the text of the Date
  /// header, kept up to date by the owner; null leaves the header out.
  explicit connection(const limits& bounds, const std::string* date = nullptr);
  ~connection();
  connection(const connection&) = delete;
  connection& operator=(const connection&) = delete;

  /// Feeds bytes from the client. Never fails: malformed input becomes an
  /// error answer and closing().
  void receive(std::string_view bytes);

  /// The head whose body waits for `take_body` or `refuse_body`, or null.
  const request* awaits_leave() const;
  void take_body();
  /// The request comes out of `next` at once, without its body.
  void refuse_body(body_refusal why);

  /// The next complete request; nothing while one is open.
  std::optional<request> next();
  /// The same where it was read, or null.
  std::shared_ptr<request> next_shared();

  /// Whether the open request has more body for `take_body_chunk`. A framing
  /// error makes this false before the last chunk.
  bool has_more_body() const;
  struct body_chunk {
    std::string bytes;
    bool is_last = false;
  };
  /// Nothing until a whole chunk or the end of the body has arrived.
  std::optional<body_chunk> take_body_chunk();

  /// Answers the open request. The rest of its body is discarded.
  void respond(response&& answer);

  /// Outputs one more byte of the open request's response before it exists,
  /// which is possible because every response begins with "HTTP/1.". Returns
  /// the number of such bytes so far, or 0 if it cannot output another one.
  std::size_t send_early_byte();

  /// More of a body whose response was a chunked_stream.
  void stream(std::string_view chunk);
  /// Like `stream`, but a long chunk is not copied.
  void stream_shared(std::shared_ptr<const std::string> chunk);
  void end_stream();

  /// What is to be written since the last call.
  std::vector<piece> take_output();
  bool has_output() const { return !output_.empty(); }

  /// The memory of the input that `next` has not returned yet.
  std::size_t input_bytes() const;
  /// The request whose body is arriving, or null.
  const request* arriving() const;

  /// Whether more bytes are of use; if not, stop reading from the socket.
  bool wants_read() const;
  /// Close after the output is flushed.
  bool closing() const { return closing_; }
  /// Between requests: nothing open, nothing half-received, all taken.
  bool idle() const;
  /// Whether the header of the arriving request is complete.
  bool has_request_header() const;
  /// A request was handed out and its answer is not complete.
  bool is_open() const { return open_; }

private:
  class reader;
  struct refusal;

  std::size_t consume(std::string_view in);
  std::size_t read_head(std::string_view in);
  std::size_t read_body(std::string_view in);
  bool judge_head();
  bool measure_body();
  void offer_continue();
  void wait_for_head(std::string_view in);
  void on_body_read();
  void pump();
  bool refuse(const refusal& why);
  void stop_input();
  void finish_answer();
  void discard_streamed_body();
  std::string& tail(std::size_t body_size = 0);

  const limits* limits_;
  const std::string* date_;
  /// Present while a request arrives, waits to be taken, or is drained.
  std::unique_ptr<reader> reader_;
  /// Received and not yet parsed, from parsed_ on.
  std::string buffer_;
  std::size_t parsed_ = 0;
  std::vector<piece> output_;
  /// Bytes thrown away since the last kept request.
  std::uint64_t drained_ = 0;
  bool ready_ = false;       // reader_ holds a request for next()
  bool open_ = false;        // handed out, not answered to the end
  bool streaming_ = false;   // its answer has begun
  bool chunked_ = false;     // and is sent in chunks
  bool input_ended_ = false; // nothing is parsed any more
  bool closing_ = false;
  // Of the open request.
  bool keep_alive_ = true;
  bool head_only_ = false;
  bool http10_ = false;
  std::uint8_t early_bytes_ = 0;
};

} // namespace praetor::http
