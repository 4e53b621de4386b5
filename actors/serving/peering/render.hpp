#pragma once

// Answers reads of peerings and imported services from the state.

#include "actors/messages/peering_interfaces.hpp"
#include "http/read_action.hpp"
#include "http/rendered.hpp"
#include "storage/state/store.hpp"

namespace praetor::actors {

/// The names of the services that are exported to the peer.
std::vector<std::string> listed_exports(const storage::state& state,
                                        const std::string& peer);

/// Renders an authorized read of `query_kind::peerings`.
http::rendered_ptr render_peerings(const http::read_action& read,
                                   const storage::state& state,
                                   const peering_streams& streams);

} // namespace praetor::actors
