#pragma once

// Decides whether `cluster init` or `cluster join` may use a data directory.

#include "actors/config/config.hpp"
#include "http/cli/cluster/setup.hpp"

namespace praetor::actors {

enum class host_data : std::uint8_t {
  none,
  unused,   // a single server on loopback that stores nothing
  member,   // configured by hand, with the CA of the join token
  enrolled, // an earlier run has succeeded
};

/// Changes nothing, and works while the agent runs. Any other data is an error.
result<host_data> inspect_host_data(const http::cli::host_setup& setup,
                                    const agent_config& config);

/// Moves the agent's files into a new subdirectory, and returns its path.
result<std::string> set_data_aside(const std::string& data_dir);
status put_data_back(const std::string& data_dir, const std::string& aside);

} // namespace praetor::actors
