#pragma once

// Consul's commands and flags that praetor rejects, each with its reason.

#include "http/cli/call.hpp"

namespace praetor::http::cli {

/// Fails if the words begin with the name of an unsupported command.
status check_command_supported(const std::vector<std::string>& words);

/// Makes the flag set reject the unsupported flags of the command by name.
void reject_unsupported_flags(const command& target, flag_set& flags);

} // namespace praetor::http::cli
