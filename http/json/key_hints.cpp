#include "http/json/key_hints.hpp"

#include "protocol/model/filter/filter_text.hpp"

#include <array>
#include <cstdio>

namespace praetor::http {

std::string invisible_character_hint(std::string_view key) {
  constexpr char32_t no_break_space = 0xA0;
  for (; !key.empty(); key.remove_prefix(1)) {
    const auto character = decode_rune(key).value;
    if (character >= ' ' && character <= '~')
      continue;
    if (character == no_break_space)
      return "\n\t  The key contains a no-break space (U+00A0). Replace it "
             "with an ordinary space, or remove it.";
    std::array<char, 16> number{};
    static_cast<void>(std::snprintf(number.data(), number.size(), "U+%04X",
                                    static_cast<unsigned>(character)));
    return std::string("\n\t  The key contains the character ") +
           number.data() + ", which is not printable ASCII.";
  }
  return {};
}

std::string repeated_block_hint(std::string_view path) {
  const std::string name(path.substr(path.rfind('.') + 1));
  if (name != "service" && name != "check")
    return {};
  return "\n\t  Only one \"" + name +
         "\" block is allowed here. To define several, use \"" + name + "s\".";
}

} // namespace praetor::http
