#pragma once

// The agent's side of local administration (http/client/local_admin.hpp).

#include "actors/config/config.hpp"
#include "actors/net/sockets.hpp"

namespace praetor::actors {

/// The client address of its connections, as in the audit log.
inline constexpr const char* admin_socket_peer = "local";

/// Returns null unless this is an enrolled host. A failure is only reported,
/// because the agent is useful without the socket.
std::unique_ptr<io::listener> open_admin_socket(const agent_config& config,
                                                io::listener::accepted accept);

} // namespace praetor::actors
