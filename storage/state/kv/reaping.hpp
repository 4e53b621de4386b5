#pragma once

// Divides the removal of old tombstones into steps, because the writes behind a
// step wait for it.

#include "storage/state/store.hpp"

namespace praetor::storage {

/// The index up to which the next step reaps; 0 if no tombstone is as old as
/// `ripe`. It takes at most `most` tombstones, or those of a single index.
modify_index next_reaping(const state& now, modify_index ripe,
                          std::size_t most);

} // namespace praetor::storage
