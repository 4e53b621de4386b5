#pragma once

// Rejects the options that `praetor sim` does not have.

#include <string>

namespace praetor::actors::sim {

/// `option` is NAME or NAME=VALUE, without dashes. Returns an error message,
/// with a suggestion for a likely typo, or an empty string.
std::string check_option_name(const std::string& option);

} // namespace praetor::actors::sim
