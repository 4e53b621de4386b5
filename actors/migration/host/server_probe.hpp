#pragma once

// Calls praetor's servers with a host's gossip keys and certificates, over the
// agent's own transports, but without joining the cluster.

#include "actors/migration/host/files.hpp"

#include <boost/json/value.hpp>

namespace praetor::actors::host_move {

struct probed_server {
  std::string name;
  std::string gossip_address;
  std::string rpc_address;
};

/// Requests the live servers from any agent's gossip port.
result<std::vector<probed_server>>
list_servers(const agent_files& files, const std::string& gossip_address);

/// Pings the gossip port.
status ping_server(const agent_files& files, const probed_server& server);

/// Sends a GET request to the server port. `errc::unavailable` means that the
/// connection has failed. All calls of a process must pass the same `files`.
result<boost::json::value> call_server(const agent_files& files,
                                       const probed_server& server,
                                       const std::string& target,
                                       const std::string& token);

} // namespace praetor::actors::host_move
