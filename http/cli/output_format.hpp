#pragma once

#include <string_view>

namespace praetor::http::cli {

/// Whether the command takes -format=pretty|json. A new command does, unless it
/// is added to the list of exceptions.
bool has_json_format(std::string_view command_path);

} // namespace praetor::http::cli
