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
};

/// One for each of `gossip::features`. `members` is the answer of
/// /v1/agent/members, and `autopilot` that of its configuration or null.
std::vector<known_feature> features_of(const boost::json::value& members,
                                       const boost::json::value& autopilot);

inline constexpr const char* autopilot_path =
    "/v1/operator/autopilot/configuration";

std::int64_t seconds_now();

} // namespace praetor::http::doctor
