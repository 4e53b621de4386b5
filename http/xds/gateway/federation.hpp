#pragma once

// The destinations of a mesh gateway in a WAN federation.

#include "http/xds/plan.hpp"

namespace praetor::http::xds {

struct federation_targets {
  /// The mesh gateways of the other datacenters, by datacenter.
  std::map<std::string, instances> gateways;

  // These are empty unless the gateway exposes the servers.
  /// The gateways that expose remote servers, by "server.DATACENTER.DOMAIN".
  std::map<std::string, instances> remote_servers;
  /// By SNI.
  std::map<std::string, instances> local_servers;
  /// The wildcard that matches the SNI of all local servers.
  std::string local_pattern;
};

federation_targets find_federation_targets(plan& gateway);

} // namespace praetor::http::xds
