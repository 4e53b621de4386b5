#pragma once

#include "http/cli/call.hpp"

#include <string>
#include <string_view>

namespace praetor::http::cli {

/// Parses the words of a command whose only argument is a snapshot file.
/// Returns an exit code if the command is over.
std::optional<int> parse_file_name(call& c);

/// Writes a snapshot under another name, reads it again and renames it, so that
/// an incomplete one never has the name that was asked for. Nothing is left of
/// one that fails.
status write_snapshot(const std::string& name, const std::string& unverified,
                      std::string_view bytes);

} // namespace praetor::http::cli
