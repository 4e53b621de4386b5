#pragma once

// Executes the requests below /v1/operator/cluster, on any server.

#include "actors/serving/serving.hpp"
#include "http/cluster_action.hpp"

namespace praetor::actors {

void execute(const open_request& to, const serving_parts& with,
             http::cluster_action&& action);

/// Handles `read_rotation`, `rotate` and `revoke_host`. The request is
/// authorized, and the local state is current and has a `cluster_trust`.
void execute_rotation(const open_request& to, const serving_parts& with,
                      const http::cluster_action& action);

} // namespace praetor::actors
