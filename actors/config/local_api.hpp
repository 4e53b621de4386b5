#pragma once

#include "actors/config/config.hpp"

namespace praetor::actors {

/// How a program on the agent's host reaches its HTTP API.
struct local_api {
  std::string scheme;
  std::string host_and_port;
  std::string socket_path; // empty unless the agent has only Unix sockets
};

/// Prefers HTTP to HTTPS, and TCP to a Unix socket.
local_api find_local_api(const agent_config& config);

} // namespace praetor::actors
