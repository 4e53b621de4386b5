#pragma once

// The peering token, and the names by which a dialer verifies the servers.

#include "protocol/base/result.hpp"

#include <string_view>
#include <vector>

namespace praetor::peering {

/// More than any cluster has servers or mesh gateways.
inline constexpr std::size_t addresses_max = 256;

struct token {
  std::vector<std::string> roots;            // PEM
  std::vector<std::string> manual_addresses; // replace `server_addresses`
  std::vector<std::string> server_addresses;
  std::string server_name;
  std::string peering_id;
  std::string secret; // works once
  std::string datacenter;
};

/// "server.DATACENTER.peering.TRUST-DOMAIN", the SNI of peering connections.
std::string server_name(const std::string& datacenter,
                        const std::string& trust_domain);

/// The SPIFFE ID of the servers with that name; empty if it is malformed.
std::string server_uri(std::string_view name);

/// Requires the form "host:port". `field` names the list in the error.
status check_addresses(const std::string& field,
                       const std::vector<std::string>& addresses);

status check_token(const token& decoded);

} // namespace praetor::peering
