#pragma once

// What users and peers sent, as others may see it: in the log, in errors and in
// tables.

#include <string>
#include <string_view>

namespace praetor {

/// Names on one line: line breaks and other control characters of theirs are
/// shown as "\n" or "\x1b", so that none forges a row or steers a terminal.
std::string printable(std::string_view text);

/// The text without the values of secrets: `?token=` and the like, the legacy
/// paths of access control that name a secret, passwords in URLs, private keys.
std::string without_secrets(std::string_view text);

/// The output of a check, which everybody who discovers its service can read.
/// In addition to `without_secrets`, URLs lose their whole query and user.
std::string public_output(std::string_view text);

} // namespace praetor
