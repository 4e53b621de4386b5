#pragma once

// Chooses the address of a host that `cluster init` or `join` sets up: the one
// from which it reaches the servers or, without any, its first private one.

#include "http/cli/cluster/setup.hpp"

namespace praetor::actors {

/// Returns a value for `bind_addr`. If the token's DNS names and cloud tags
/// lead to no server yet, this waits for up to `setup.timeout`.
result<std::string> choose_bind_address(const http::cli::host_setup& setup);

} // namespace praetor::actors
