#pragma once

// Lays out text for a terminal: tables and wrapped paragraphs.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::http {

/// The cells of one line of a table. Tables escape control characters in them.
using row = std::vector<std::string>;

/// Returns the number of code points in UTF-8 text.
std::size_t display_width(std::string_view text);

/// Formats a table with two spaces between columns and no final newline.
std::string columns(const std::vector<row>& rows);

/// Formats a table with `gap` spaces between columns and a newline after every
/// row.
std::string tabbed(const std::vector<row>& rows, std::size_t gap);

/// Breaks text at spaces into indented lines of at most `width` bytes, each
/// ending with a newline. A longer word gets a line of its own.
std::string wrapped(const std::string& text, std::size_t indent,
                    std::size_t width);

} // namespace praetor::http
