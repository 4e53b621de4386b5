#pragma once

// What `doctor` reports about WAN federation through mesh gateways.

#include <string>
#include <vector>

namespace praetor::health {

struct finding;

struct federation_facts {
  /// Servers that lack the setting, although other servers have it.
  std::vector<std::string> direct_servers;
  /// True until the primary datacenter has recorded the local one.
  bool lacks_own_state = false;
  /// Datacenters without a healthy mesh gateway that exposes the servers.
  std::vector<std::string> without_gateway;
  /// Datacenters that have such a gateway, but do not respond.
  std::vector<std::string> unreachable;
};

void judge_federation(const federation_facts& facts,
                      std::vector<finding>& findings);

} // namespace praetor::health
