#pragma once

// The examples at the end of each command's help.

#include <string>
#include <string_view>

namespace praetor::http::cli {

/// The "Example:" section for the command or group at `path`, such as "kv get".
/// `program` is the name that the lines begin with.
std::string example_section(std::string_view path, std::string_view program);

} // namespace praetor::http::cli
