#pragma once

// A server behind a mesh gateway is addressed as "DATACENTER/NODE", because the
// IP addresses of such datacenters may overlap.

#include "protocol/gossip/member.hpp"

#include <optional>

namespace praetor::gossip {

/// Servers that federate through mesh gateways have this tag.
inline constexpr const char* gateway_federation_tag = "wanfed";

/// The node name for which a gateway chooses one of its servers.
inline constexpr const char* any_server = "_any";

struct gateway_address {
  std::string datacenter;
  std::string node = any_server;
};

std::string to_text(const gateway_address& address);
/// Nothing for an IP address or a host name.
std::optional<gateway_address> parse_gateway_address(std::string_view text);

/// "NODE.server.DATACENTER.DOMAIN" in lower case: the SNI that gateways route
/// by.
std::string server_name_of(const gateway_address& address,
                           std::string_view domain);

/// Nothing unless the member is a server of another datacenter that federates
/// through mesh gateways.
std::optional<gateway_address>
gateway_address_of(const member& server, std::string_view local_datacenter);

/// Where `self` sends its packets for `target`. The host may be a gateway
/// address.
endpoint route_to(const member& self, const member& target);

} // namespace praetor::gossip
