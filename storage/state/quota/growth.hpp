#pragma once

// The size of the state, and how much a command would add to it.

#include "storage/state/quota/ledger.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// The estimated memory of all records and tombstones. The change history has
/// its own limit. This reads only counters.
std::uint64_t state_memory(const state& current);
std::uint64_t tombstone_bytes(const state& current);

/// Records that shrink are not subtracted from those that grow.
growth growth_of(const state& current, const model::command& command);

/// An existing check can always have this much output.
inline constexpr std::size_t guaranteed_output_bytes = 256;

/// Truncates the growing outputs of existing checks, so that their statuses can
/// be stored without space. Returns whether there were any.
bool truncate_outputs(const state& current, model::command& command);

} // namespace praetor::storage
