#include "http/json/text_file.hpp"

#include "protocol/model/filter/filter_text.hpp"

#include <algorithm>
#include <cstdint>
#include <string_view>

namespace praetor::http {
namespace {

enum class encoding : std::uint8_t { utf8, utf16_little, utf16_big };

struct detected {
  encoding as = encoding::utf8;
  std::size_t mark = 0; // bytes of the byte-order mark
};

/// By the mark; without one, by the zero that UTF-16 has beside the first
/// letter of any file that we read.
detected detect(std::string_view bytes) {
  if (bytes.starts_with("\xEF\xBB\xBF"))
    return {encoding::utf8, 3};
  if (bytes.starts_with("\xFF\xFE"))
    return {encoding::utf16_little, 2};
  if (bytes.starts_with("\xFE\xFF"))
    return {encoding::utf16_big, 2};
  if (bytes.size() >= 2 && bytes[0] != '\0' && bytes[1] == '\0')
    return {encoding::utf16_little, 0};
  if (bytes.size() >= 2 && bytes[0] == '\0' && bytes[1] != '\0')
    return {encoding::utf16_big, 0};
  return {};
}

error broken_utf16(const std::string& before) {
  auto line = 1 + std::count(before.begin(), before.end(), '\n');
  return bad_input(
      "line " + std::to_string(line) +
      ": the file is encoded as UTF-16, but this line is not valid UTF-16");
}

result<std::string> from_utf16(std::string_view bytes, bool is_little) {
  std::string out;
  auto unit = [&](std::size_t at) {
    auto first = static_cast<unsigned char>(bytes[at]);
    auto second = static_cast<unsigned char>(bytes[at + 1]);
    return static_cast<std::uint32_t>(is_little ? second << 8 | first
                                                : first << 8 | second);
  };
  for (std::size_t at = 0; at < bytes.size(); at += 2) {
    if (at + 1 == bytes.size())
      return broken_utf16(out);
    auto code = unit(at);
    if (code >= 0xD800 && code < 0xE000) { // the first half of a pair
      auto low = at + 3 < bytes.size() ? unit(at + 2) : 0;
      if (code >= 0xDC00 || low < 0xDC00 || low >= 0xE000)
        return broken_utf16(out);
      code = 0x10000 + ((code - 0xD800) << 10) + (low - 0xDC00);
      at += 2;
    }
    model::append_rune(out, code);
  }
  return out;
}

error not_utf8(std::string_view text, std::string_view bad) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  auto before = text.substr(0, text.size() - bad.size());
  auto line = 1 + std::count(before.begin(), before.end(), '\n');
  auto byte = static_cast<unsigned char>(bad.front());
  return bad_input("line " + std::to_string(line) + ": the byte 0x" +
                   digits[byte / 16] + digits[byte % 16] +
                   " is not UTF-8. Save the file as UTF-8; it may be in "
                   "Windows-1252 or Latin-1");
}

/// "\r\n" and a lone "\r" end a line as well.
void settle_lines(std::string& text) {
  if (text.find('\r') == text.npos)
    return;
  std::size_t kept = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\r' && i + 1 < text.size() && text[i + 1] == '\n')
      continue;
    text[kept++] = text[i] == '\r' ? '\n' : text[i];
  }
  text.resize(kept);
}

} // namespace

result<std::string> decode_text(std::string bytes) {
  auto found = detect(bytes);
  bytes.erase(0, found.mark);
  if (found.as != encoding::utf8) {
    auto text = from_utf16(bytes, found.as == encoding::utf16_little);
    if (!text)
      return text;
    bytes = *std::move(text);
  }
  settle_lines(bytes);
  if (auto bad = model::invalid_utf8(bytes); !bad.empty())
    return not_utf8(bytes, bad);
  return bytes;
}

} // namespace praetor::http
