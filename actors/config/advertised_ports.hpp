#pragma once

// The ports that other agents dial. Behind a port mapping, they differ from
// the ports that this agent binds.

#include "actors/config/config.hpp"

namespace praetor::actors {

/// The ports at `advertise_addr`, with their defaults filled in.
advertised_ports lan_ports(const agent_config& config);

/// The ports at `advertise_addr_wan`, which default to `lan_ports`.
advertised_ports wan_ports(const agent_config& config);

/// "host:port" of this server in the Raft configuration.
std::string advertised_server_address(const agent_config& config);

/// "host:port" at which cluster peers dial this server.
std::string advertised_peering_address(const agent_config& config);

/// Rejects ports that are invalid, have no listener or are advertised twice.
status check_advertised_ports(const agent_config& config);

} // namespace praetor::actors
