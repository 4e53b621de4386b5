#pragma once

// Enrolls the host, and configures and starts the packaged systemd unit.

#include "http/cli/cli.hpp"

namespace praetor::actors {

/// Returns the exit code. A failed first join leaves the agent stopped, and a
/// failed repetition restores the agent that worked.
int set_up_unit(const http::cli::host_setup& setup);

} // namespace praetor::actors
