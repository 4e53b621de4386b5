#pragma once

// What the servers of a cluster have decided about new features, from the tags
// by which they decide it.

#include "protocol/gossip/features.hpp"

#include <boost/json/value.hpp>

namespace praetor::http::doctor {

/// Serf's number for the status of a member that has left.
inline constexpr std::uint64_t left_status = 3;

struct known_feature {
  gossip::feature which;
  gossip::feature_use use;
  /// It is used although servers lack it. Those receive no data.
  bool is_final = false;

  bool is_used(std::int64_t now) const { return is_final || use.is_on(now); }
};

/// One for each of `gossip::features`. `members` is the answer of
/// /v1/agent/members, and `autopilot` that of its configuration or null. Only
/// the servers in `raft`, the Raft configuration, count unless that is null.
std::vector<known_feature> features_of(const boost::json::value& members,
                                       const boost::json::value& autopilot,
                                       const boost::json::value& raft);

inline constexpr const char* autopilot_path =
    "/v1/operator/autopilot/configuration";

inline constexpr const char* raft_configuration_path =
    "/v1/operator/raft/configuration";

std::int64_t seconds_now();

} // namespace praetor::http::doctor
