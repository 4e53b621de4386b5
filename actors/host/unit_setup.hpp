#pragma once

// Enrolls the host, and configures and starts the packaged systemd unit.

#include "http/cli/cli.hpp"

namespace praetor::actors {

/// Returns the exit code. A failed enrollment leaves the host as it was.
int set_up_unit(const http::cli::host_setup& setup);

} // namespace praetor::actors
