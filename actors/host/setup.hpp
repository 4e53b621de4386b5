#pragma once

// `praetor cluster init` and `praetor cluster join`.

#include "http/cli/cli.hpp"

namespace praetor::actors {

using agent_runner = std::function<int(const std::vector<std::string>& flags)>;

/// Returns the exit code. The process must not have started any threads.
int set_up_host(const http::cli::host_setup& setup,
                const agent_runner& run_agent);

} // namespace praetor::actors
