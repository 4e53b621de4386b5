#pragma once

// Explains mistakes in files that are hard to see. Each hint is a further line
// for an item in a list of errors, or empty.

#include <string>
#include <string_view>

namespace praetor::http {

/// For an unknown key with a character that is not ASCII, such as a no-break
/// space that was copied from a web page.
std::string invisible_character_hint(std::string_view key);

/// For a list at `path`, where only one block is allowed.
std::string repeated_block_hint(std::string_view path);

} // namespace praetor::http
