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

/// One URL, even an invalid one, without its user and its query. A user without
/// a password is often an API key, and any parameter may be one.
std::string public_url(std::string_view url);

/// The output of a check, which everybody who discovers its service can read.
/// In addition to `without_secrets`, it has `public_url` for each URL.
std::string public_output(std::string_view text);

} // namespace praetor
