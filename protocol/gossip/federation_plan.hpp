#pragma once

// The decisions of a server that federates through mesh gateways.

#include "protocol/gossip/member.hpp"
#include "protocol/model/mesh/federation_state.hpp"

#include <set>

namespace praetor::gossip {

struct federation_settings {
  std::string datacenter;
  std::string primary;
  std::vector<std::string> primary_gateways; // "host:port"
};

/// By datacenter, the "host:port" of the gateways to try in order. Traffic uses
/// the local gateways. A secondary can also dial the primary's gateways,
/// because its own cannot start without the primary's ACLs and CA.
std::map<std::string, std::vector<std::string>>
plan_gateway_routes(const federation_settings& settings,
                    const model::entry_list& local_gateways,
                    const model::federation_state_list& states);

/// The statuses that the WAN pool's members of a datacenter have.
std::set<member_status>
statuses_in(const std::map<std::string, member>& members,
            std::string_view datacenter);

/// A restarted server knows no members at first, so a datacenter's state
/// outlasts its absence from the WAN pool by this long.
inline constexpr span federation_absence_max = std::chrono::hours(1);

/// Removes the states of datacenters that have left the federation.
class federation_pruner {
public:
  /// Returns whether it has removed a state.
  bool prune(model::federation_state_list& states,
             const std::map<std::string, member>& members, instant now);

private:
  std::map<std::string, instant> absent_since_;
};

} // namespace praetor::gossip
