#pragma once

// Text as Go reads it: runes of UTF-8, quoted strings with their escapes, and
// numbers in several bases.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace praetor::model {

struct decoded_rune {
  char32_t value = 0;
  std::size_t width = 1; // bytes
  bool valid = true;     // else U+FFFD, one byte wide
};

inline constexpr char32_t rune_max = 0x10FFFF;
inline constexpr char32_t rune_error = 0xFFFD;

/// The first rune of a text that is not empty.
decoded_rune decode_rune(std::string_view text);
void append_rune(std::string& out, char32_t rune);
/// The rest of the text from the first byte that is not UTF-8; empty when all
/// of it is.
std::string_view invalid_utf8(std::string_view text);

/// The text in double quotes, with escapes for what is not printable.
std::string quote_text(std::string_view text);
/// A variable, so that argument-dependent lookup cannot prefer `std::quoted`.
inline constexpr auto quoted = &quote_text;

/// The meaning of a literal in double quotes or backquotes, which are part
/// of it; nothing when an escape is wrong.
std::optional<std::string> unquoted(std::string_view literal);

/// Why a text cannot be converted, in the words of Go's strconv.
struct conversion_failure {
  std::string text;
};

/// A signed number with an optional base (0x, 0o, 0b, a leading 0) and single
/// underscores between digits.
std::optional<std::int64_t> parse_integer(std::string_view text,
                                          conversion_failure& why);
std::optional<bool> parse_boolean(std::string_view text,
                                  conversion_failure& why);

} // namespace praetor::model
