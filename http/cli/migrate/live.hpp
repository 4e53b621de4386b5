#pragma once

// The commands that run a live migration from Consul.

#include "http/cli/call.hpp"

#include <span>

namespace praetor::http::cli {

/// The subcommands of `migrate`.
std::span<const command> migrate_commands();

} // namespace praetor::http::cli
