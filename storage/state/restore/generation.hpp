#pragma once

// How the state follows a new generation (protocol/model/cluster_identity.hpp).

#include "storage/state/store.hpp"

namespace praetor::storage {

/// `at` is the index of the change. After a recovery, later ones skip the
/// indexes that the lost servers may have issued.
void begin_generation(state& on, modify_index at,
                      const model::generation_begin& command,
                      model::change_set& changes);

/// Stores an encoded identity, from a snapshot.
status store_identity(state& on, std::string_view bytes);

/// Prepares a backup for a whole restore. If other servers have written it,
/// they may have issued any number of indexes since, which it then skips.
/// `may_store_identity` is false while the feature gate is closed.
void prepare_succession(state& backup, const state& running,
                        bool may_store_identity, wall_ns now);

} // namespace praetor::storage
