#pragma once

#include <string>
#include <string_view>

namespace praetor::http::cli {

/// How two texts differ, line by line, in the unified format of `diff -u`
/// without the names of files; empty if they are equal. Control characters in
/// the lines are shown as text.
std::string line_diff(std::string_view before, std::string_view after);

} // namespace praetor::http::cli
