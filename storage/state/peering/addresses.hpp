#pragma once

// The addresses, as "host:port", at which peers connect to each other.

#include "storage/state/peering/table.hpp"

namespace praetor::storage {

inline constexpr int default_peering_port = 8503;

/// The gossip tag and service metadata with a server's address for peers, if
/// it differs from the one in the LAN. Unlike the node's tagged addresses, it
/// reaches the catalog without an agent token.
inline constexpr const char* peering_address_tag = "grpc_tls_wan_addr";

/// The `mesh` entry's `PeerThroughMeshGateways`.
bool peers_through_gateways(const state& from);

model::entry_list mesh_gateway_entries(const catalog_table& catalog);

/// The address in the LAN. Empty if the node is not a server.
std::string server_peering_address(const catalog_table& catalog,
                                   const std::string& node);

/// Where peers should dial this cluster: its servers or its mesh gateways.
std::vector<std::string> advertised_peering_addresses(const state& from);

/// The addresses that replace those of a peer's token. The servers' LAN
/// addresses come last, because a dialer whose token had only these may have
/// no route to the others.
std::vector<std::string> peering_reconnect_addresses(const state& from);

/// The addresses that this cluster tries in turn. As in Consul, the peer's own
/// addresses are the fallback for the local mesh gateways.
std::vector<std::string> dial_addresses(const state& from,
                                        const model::peering& record);

} // namespace praetor::storage
