#pragma once

// Keeps intentions and `jwt-provider` entries consistent. The checks run before
// a change is proposed, so concurrent writes can still leave a reference
// without its provider. Proxies deny the requests that depend on it.

#include "protocol/model/mesh/mesh_change.hpp"

namespace praetor::storage {
class mesh_table;
}

namespace praetor::actors {

/// Whether the change writes intentions or deletes a provider.
bool concerns_jwt_references(model::mesh_change& change);

/// Fails for a reference to a provider that does not exist, and for deleting
/// one that is in use. A single intention gets the JWT requirement of its
/// destination.
status prepare_jwt_references(model::mesh_change& change,
                              const storage::mesh_table& mesh);

} // namespace praetor::actors
