#pragma once

#include "protocol/base/result.hpp"

namespace praetor::actors {

/// For a result of `carrier::last_failure`: whether a running server, whose
/// certificate this agent has verified, keeps rejecting the agent's own. False
/// for a server that is down, overloaded or of another cluster.
inline bool is_refusal_by_own_cluster(const error& last_failure) {
  return last_failure.code == errc::denied;
}

} // namespace praetor::actors
