#include "protocol/base/utf8.hpp"

#include "protocol/base/assert.hpp"

#include <boost/locale/utf.hpp>

#include <iterator>

namespace praetor {

decoded_rune decode_rune(std::string_view text) {
  namespace utf = boost::locale::utf;
  PRAETOR_ASSERT(!text.empty());
  const auto* next = text.begin();
  const auto rune = utf::utf_traits<char>::decode(next, text.end());
  if (rune == utf::illegal || rune == utf::incomplete)
    return {rune_error, 1, false};
  return {rune, static_cast<std::size_t>(next - text.begin()), true};
}

void append_rune(std::string& out, char32_t rune) {
  namespace utf = boost::locale::utf;
  utf::utf_traits<char>::encode(utf::is_valid_codepoint(rune) ? rune
                                                              : rune_error,
                                std::back_inserter(out));
}

std::string_view invalid_utf8(std::string_view text) {
  while (!text.empty()) {
    const auto rune = decode_rune(text);
    if (!rune.valid)
      break;
    text.remove_prefix(rune.width);
  }
  return text;
}

} // namespace praetor
