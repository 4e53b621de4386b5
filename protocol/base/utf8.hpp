#pragma once

// UTF-8 as Go reads it: each byte of an invalid sequence is one U+FFFD.

#include <cstddef>
#include <string>
#include <string_view>

namespace praetor {

struct decoded_rune {
  char32_t value = 0;
  std::size_t width = 1; // bytes
  bool valid = true;     // else U+FFFD, one byte wide
};

inline constexpr char32_t rune_max = 0x10FFFF;
inline constexpr char32_t rune_error = 0xFFFD;

/// The first rune of a text that is not empty.
decoded_rune decode_rune(std::string_view text);
/// A surrogate becomes U+FFFD.
void append_rune(std::string& out, char32_t rune);
/// The rest of the text from the first byte that is not UTF-8; empty when all
/// of it is.
std::string_view invalid_utf8(std::string_view text);

} // namespace praetor
