#pragma once

// Puts a user's text into a command that an operator is meant to paste.

#include "protocol/base/strings.hpp"

#include <string>

namespace praetor {

/// A POSIX shell reads the result as one word with exactly this text.
inline std::string shell_quoted(const std::string& text) {
  return "'" + join_with(split_on(text, '\''), "'\\''") + "'";
}

} // namespace praetor
