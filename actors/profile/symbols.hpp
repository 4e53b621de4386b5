#pragma once

// What is at an address of this process: functions, by the symbols of the
// program and its libraries, and source lines where debug symbols are at hand.

#include "http/records/operator/profile.hpp"

namespace praetor::actors {

/// Reads all symbols when it is first called, which takes a while, and keeps
/// them.
http::profile_place place_at(std::uintptr_t address);

/// The code in memory, by the files that it came from.
std::vector<http::profile_mapping> code_in_memory();

/// A function's name without its parameters and template arguments, and
/// without the type of its result: "std::map::find".
std::string plain_function_name(std::string_view demangled);

} // namespace praetor::actors
