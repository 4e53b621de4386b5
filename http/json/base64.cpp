#include "http/json/base64.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>

namespace praetor::http {
namespace {

namespace base64 {

constexpr char digits[] =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

// Two digits for every twelve bits: half as many look-ups.
constexpr auto digit_pairs = [] {
  std::array<std::array<char, 2>, 4096> pairs{};
  for (std::size_t i = 0; i < pairs.size(); ++i)
    pairs[i] = {digits[i >> 6], digits[i & 63]};
  return pairs;
}();

constexpr std::string_view url_digits =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

constexpr auto digit_values = [] {
  std::array<signed char, 256> values{};
  for (auto& one : values)
    one = -1;
  for (int i = 0; i < 26; ++i) {
    values[static_cast<std::size_t>('A' + i)] = static_cast<signed char>(i);
    values[static_cast<std::size_t>('a' + i)] =
        static_cast<signed char>(26 + i);
  }
  for (int i = 0; i < 10; ++i)
    values[static_cast<std::size_t>('0' + i)] =
        static_cast<signed char>(52 + i);
  values['+'] = 62;
  values['/'] = 63;
  return values;
}();

error bad_base64(std::size_t at) {
  return fail(errc::bad_input,
              "illegal base64 data at input byte " + std::to_string(at));
}

} // namespace base64

} // namespace

void append_base64(std::string& out, std::string_view bytes) {
  using namespace base64;
  auto start = out.size();
  auto end = start + (bytes.size() + 2) / 3 * 4;
  // Without room for them, the few fields after a long value would double the
  // string: too large for `hot_keys` then.
  constexpr std::size_t room_after = 256;
  if (end > out.capacity() && bytes.size() > 4 * room_after)
    out.reserve(end + room_after);
  out.resize(end);
  auto* to = out.data() + start;
  auto* from = reinterpret_cast<const unsigned char*>(bytes.data());
  auto left = bytes.size();
  for (; left >= 3; left -= 3, from += 3, to += 4) {
    auto bits = static_cast<unsigned>(from[0]) << 16 |
                static_cast<unsigned>(from[1]) << 8 | from[2];
    std::memcpy(to, digit_pairs[bits >> 12].data(), 2);
    std::memcpy(to + 2, digit_pairs[bits & 4095].data(), 2);
  }
  if (left > 0) {
    auto bits = static_cast<unsigned>(from[0]) << 16 |
                (left == 2 ? static_cast<unsigned>(from[1]) << 8 : 0u);
    std::memcpy(to, digit_pairs[bits >> 12].data(), 2);
    to[2] = left == 2 ? digits[bits >> 6 & 63] : '=';
    to[3] = '=';
    to += 4;
  }
}

std::string encode_base64(std::string_view bytes) {
  std::string out;
  append_base64(out, bytes);
  return out;
}

result<std::string> decode_base64(std::string_view text) {
  using namespace base64;
  std::string out(text.size() / 4 * 3, '\0');
  std::size_t at = 0;
  std::size_t size = 0;
  auto skip_breaks = [&] {
    while (at < text.size() && (text[at] == '\n' || text[at] == '\r'))
      ++at;
  };
  for (;;) {
    unsigned bits = 0;
    std::size_t count = 0; // digits of this group of four
    for (; count < 4; ++count) {
      skip_breaks();
      if (at == text.size() && count == 0) {
        out.resize(size);
        return out;
      }
      if (at == text.size())
        return bad_base64(at - count);
      auto value = digit_values[static_cast<unsigned char>(text[at++])];
      if (value >= 0) {
        bits = bits << 6 | static_cast<unsigned>(value);
        continue;
      }
      if (text[at - 1] != '=' || count < 2)
        return bad_base64(at - 1);
      break;
    }
    if (count == 4) {
      out[size++] = static_cast<char>(bits >> 16);
      out[size++] = static_cast<char>(bits >> 8);
      out[size++] = static_cast<char>(bits);
      continue;
    }
    // Padding: one byte behind "==", two behind "="; then nothing more.
    skip_breaks();
    if (count == 2) {
      if (at == text.size())
        return bad_base64(at);
      if (text[at++] != '=')
        return bad_base64(at - 1);
      skip_breaks();
    }
    if (at < text.size())
      return bad_base64(at);
    out.resize(size);
    out.push_back(static_cast<char>(bits >> (count == 2 ? 4 : 10)));
    if (count == 3)
      out.push_back(static_cast<char>(bits >> 2));
    return out;
  }
}

result<std::string> decode_base64url(std::string_view text) {
  using namespace base64;
  std::string out;
  std::uint32_t bits = 0;
  int count = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    auto value = url_digits.find(text[i]);
    bool is_cut = i + 1 == text.size() && text.size() % 4 == 1;
    if (value == url_digits.npos || is_cut)
      return bad_base64(i);
    bits = (bits << 6) | static_cast<std::uint32_t>(value);
    count += 6;
    if (count < 8)
      continue;
    count -= 8;
    out += static_cast<char>((bits >> count) & 0xff);
  }
  return out;
}

std::string encode_base64url(std::string_view bytes) {
  auto text = encode_base64(bytes);
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  std::erase(text, '=');
  return text;
}

} // namespace praetor::http
