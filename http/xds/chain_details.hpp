#pragma once

// Completes discovery chains from config entries. No chain has the header
// changes of splits or the request timeouts of resolvers, and those of older
// servers also lack load balancers and the newer fields of routes. Entries
// arrive separately from the chain, and may disagree with it for a moment.

#include "http/xds/mesh.hpp"

namespace praetor::http::xds {

const model::service_resolver& resolver_of(mesh& view,
                                           const model::chain_target& target);

/// The splits that lead to one share of the traffic, the outermost first.
using split_path = std::vector<const model::service_split*>;

/// One path for each of the `count` shares of the splitter with this key.
std::vector<split_path> splits_of(mesh& view, const std::string& key,
                                  std::size_t count);

} // namespace praetor::http::xds
