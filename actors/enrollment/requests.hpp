#pragma once

// The part of /v1/operator/cluster that requests.cpp delegates.

#include "actors/serving/open_request.hpp"
#include "actors/serving/serving.hpp"
#include "http/cluster_action.hpp"

namespace praetor::actors {

/// Handles `read_rotation`, `rotate` and `revoke_host`. The request is
/// authorized, and the local state is current and has a `cluster_trust`.
void execute_rotation(const open_request& to, const serving_parts& with,
                      const http::cluster_action& action);

} // namespace praetor::actors
