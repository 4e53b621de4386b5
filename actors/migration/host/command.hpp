#pragma once

#include "http/cli/cli.hpp"

namespace praetor::actors::host_move {

/// Runs `praetor migrate host`, and ends the process with its exit code.
int execute(const http::cli::host_move_options& options,
            http::cli::call& command);

} // namespace praetor::actors::host_move
