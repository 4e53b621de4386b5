#pragma once

// /v1/connect/topology: the calls between services that proxies and gateways
// are set up for, and the intention that decides about each.

#include "http/read_action.hpp"
#include "http/rendered.hpp"
#include "storage/state/store.hpp"

namespace praetor::actors {

/// `found` has the instances that the client may see.
http::rendered_ptr render_topology(const http::read_action& asked,
                                   const storage::state& state,
                                   const model::read_answer& found);

} // namespace praetor::actors
