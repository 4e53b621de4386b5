#pragma once

// The trust bundles that peers exchange.

#include "storage/state/peering/table.hpp"

namespace praetor::storage {

/// Returns nothing until the mesh CA has a root.
std::optional<model::trust_bundle> own_trust_bundle(const state& from);

/// Checks that the peer may claim the bundle's trust domain.
status check_trust_domain(const state& from, const peer_data& peer,
                          const model::trust_bundle& bundle);

} // namespace praetor::storage
