#include "protocol/health/h2ping.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <utility>

namespace praetor::health {
namespace {

constexpr std::string_view preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

constexpr std::size_t frame_head_bytes = 9;     // RFC 9113, section 4.1
constexpr std::size_t frame_bytes_max = 16'384; // the default limit

// Frame types (RFC 9113, section 6), and the flag of an acknowledgement.
constexpr std::uint8_t settings_type = 4;
constexpr std::uint8_t ping_type = 6;
constexpr std::uint8_t goaway_type = 7;
constexpr std::uint8_t acknowledges = 1;

// The payload of the ping. Any eight bytes do; the server returns them.
constexpr std::string_view ping_mark = "praetor!";

std::string make_frame(std::uint8_t type, std::uint8_t flags,
                       std::string_view payload) {
  PRAETOR_ASSERT(payload.size() <= frame_bytes_max);
  std::string out;
  for (int shift : {16, 8, 0})
    out.push_back(static_cast<char>(payload.size() >> shift & 0xFF));
  out.push_back(static_cast<char>(type));
  out.push_back(static_cast<char>(flags));
  out.append(4, '\0'); // stream 0: the connection itself
  return out.append(payload);
}

std::size_t number(std::string_view bytes) {
  std::size_t value = 0;
  for (auto byte : bytes)
    value = value << 8 | static_cast<unsigned char>(byte);
  return value;
}

} // namespace

struct h2_ping::frame {
  std::uint8_t type = 0;
  std::uint8_t flags = 0;
  std::string payload;
};

h2_ping::h2_ping()
    : outgoing_(std::string(preface) + make_frame(settings_type, 0, "") +
                make_frame(ping_type, 0, ping_mark)) {}

std::string h2_ping::take_outgoing() {
  return std::exchange(outgoing_, {});
}

void h2_ping::on_bytes(std::string_view bytes) {
  if (is_over())
    return;
  received_ += bytes.size();
  if (received_ > h2_bytes_max)
    return fail("http2: " + std::to_string(received_) +
                " bytes received without a PING response; the limit is " +
                std::to_string(h2_bytes_max));
  incoming_.append(bytes);
  frame one;
  while (!is_over() && take_frame(one))
    on_frame(one);
  PRAETOR_ASSERT(incoming_.size() <= h2_bytes_max);
}

void h2_ping::on_end() {
  if (!is_over())
    fail("unexpected EOF");
}

bool h2_ping::take_frame(frame& into) {
  std::string_view rest = incoming_;
  if (rest.size() < frame_head_bytes)
    return false;
  auto size = number(rest.substr(0, 3));
  if (size > frame_bytes_max) {
    fail("http2: frame too large");
    return false;
  }
  if (rest.size() < frame_head_bytes + size)
    return false;
  into.type = static_cast<std::uint8_t>(rest[3]);
  into.flags = static_cast<std::uint8_t>(rest[4]);
  into.payload = rest.substr(frame_head_bytes, size);
  incoming_.erase(0, frame_head_bytes + size);
  return true;
}

void h2_ping::on_frame(const frame& one) {
  bool is_answer = one.flags & acknowledges;
  if (!has_settings_ && (one.type != settings_type || is_answer))
    return fail("http2: the server's first frame is not a SETTINGS frame");
  if (one.type == settings_type && !is_answer) {
    has_settings_ = true;
    outgoing_ += make_frame(settings_type, acknowledges, "");
  } else if (one.type == ping_type && one.payload.size() == ping_mark.size()) {
    if (!is_answer)
      outgoing_ += make_frame(ping_type, acknowledges, one.payload);
    else
      was_answered_ = was_answered_ || one.payload == ping_mark;
  } else if (one.type == goaway_type) {
    auto code = std::string_view(one.payload)
                    .substr(std::min<std::size_t>(4, one.payload.size()));
    fail("http2: server sent GOAWAY and closed the connection; ErrCode=" +
         std::to_string(number(code.substr(0, 4))));
  }
}

void h2_ping::fail(std::string why) {
  PRAETOR_ASSERT(!is_over());
  failure_ = std::move(why);
}

} // namespace praetor::health
