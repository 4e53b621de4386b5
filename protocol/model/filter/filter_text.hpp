#pragma once

// Text as Go reads it: quoted strings with their escapes, and numbers in
// several bases.

#include "protocol/base/utf8.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace praetor::model {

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
