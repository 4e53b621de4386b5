#pragma once

// The examples at the end of each command's help.

#include <string>
#include <string_view>

namespace praetor::http::cli {

/// The "Example:" section for the command or group at `path`, such as "kv get".
/// `program` is the name that the lines begin with.
std::string example_section(std::string_view path, std::string_view program);

/// The "Subcommands:" part of the help; empty if the command has none.
std::string subcommand_section(const std::string& path);

} // namespace praetor::http::cli
