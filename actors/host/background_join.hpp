#pragma once

// Runs `cluster join` in a transient unit, so that the boot can go on while the
// host waits for its servers. A later step of the boot may open the firewall.

#include "http/cli/cluster/setup.hpp"

#include <optional>

namespace praetor::actors {

/// Waits a few seconds for the result, and returns the exit code. Returns
/// nothing if systemd has not started the unit, as for a user other than root.
std::optional<int> join_in_background(const http::cli::host_setup& setup);

} // namespace praetor::actors
