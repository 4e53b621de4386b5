#pragma once

// GET /v1/operator/usage?global: the counts of all known datacenters.

#include "actors/serving/execution.hpp"

namespace praetor::actors {

/// Responds with `local`, the successful response for this datacenter, extended
/// by those of the others. Fails if any datacenter does, because a partial
/// count would look complete.
void respond_with_global_usage(const open_request& call,
                               const serving_parts& with,
                               const http::read_action& query,
                               const http::rendered& local);

} // namespace praetor::actors
