#pragma once

// Keeps a host's address when interfaces are added, as by Docker or a VPN. The
// agent saves the name of its interface, so it still follows a new DHCP lease.

#include "actors/config/addresses.hpp"

namespace praetor::actors {

/// `last_used` is the interface of the agent's last run, if that is known.
void rank_interfaces(std::vector<interface_address>& interfaces,
                     std::string_view last_used);

/// The host's interfaces, ranked by what the data directory has saved.
std::vector<interface_address> read_interfaces(const agent_config& config);

/// Saves the advertised interface if it is that of `GetPrivateIP`.
status save_own_interface(const agent_config& config);

} // namespace praetor::actors
