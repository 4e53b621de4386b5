#pragma once

// The rule for every command that changes something: it refuses what it would
// ignore, or would take for something else, before it acts. `call::parse`
// applies it, so a command declares only which of its flags belong together.

#include "http/cli/call.hpp"

namespace praetor::http::cli {

/// True for every command that is not listed as read-only.
bool changes_something(const command& what);

/// Where the command's own flags may stand.
flag_position flag_position_of(const command& what);

/// Whether the arguments include the flags of another program, or of the agent.
bool passes_flags_on(const command& what);

/// The position among the arguments at which those of a child command begin;
/// `SIZE_MAX` if the command runs none.
std::size_t child_arguments_start(const command& what);

/// The first mistake in the parsed words of a command that changes something,
/// with what was probably meant; or an empty string. It quotes no value that
/// may be a secret.
std::string find_mistake(const command& what, const flag_set& flags);

} // namespace praetor::http::cli
