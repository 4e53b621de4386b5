#include "http/json/text_file.hpp"

#include "protocol/base/strings.hpp"
#include "protocol/base/utf8.hpp"
#include "protocol/base/uuid.hpp"

#include <boost/locale/utf.hpp>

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
  namespace utf = boost::locale::utf;
  std::u16string units;
  for (std::size_t at = 0; at + 1 < bytes.size(); at += 2) {
    auto first = static_cast<unsigned char>(bytes[at]);
    auto second = static_cast<unsigned char>(bytes[at + 1]);
    units += static_cast<char16_t>(is_little ? second << 8 | first
                                             : first << 8 | second);
  }
  std::string out;
  for (auto next = units.begin(); next != units.end();) {
    const auto rune = utf::utf_traits<char16_t>::decode(next, units.end());
    if (rune == utf::illegal || rune == utf::incomplete)
      return broken_utf16(out);
    append_rune(out, rune);
  }
  if (bytes.size() % 2 != 0)
    return broken_utf16(out);
  return out;
}

error not_utf8(std::string_view text, std::string_view bad) {
  auto before = text.substr(0, text.size() - bad.size());
  auto line = 1 + std::count(before.begin(), before.end(), '\n');
  return bad_input("line " + std::to_string(line) + ": the byte 0x" +
                   upper_case(to_hex(bad.front())) +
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
  if (auto bad = invalid_utf8(bytes); !bad.empty())
    return not_utf8(bytes, bad);
  return bytes;
}

} // namespace praetor::http
