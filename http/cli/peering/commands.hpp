#pragma once

// The commands that manage cluster peerings and exports.

#include "http/cli/call.hpp"

#include <span>

namespace praetor::http::cli {

/// Their rows for the table of all commands.
std::span<const command> peering_commands();

int services_export(call& c);
int services_imported(call& c);

} // namespace praetor::http::cli
