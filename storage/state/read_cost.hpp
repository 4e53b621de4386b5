#pragma once

// Tells before a read how long its answer takes to make: what takes long is not
// for a thread that others wait for.

#include "storage/state/store.hpp"

namespace praetor::storage {

/// So many records, or bytes of values, become an answer in about a
/// millisecond.
inline constexpr std::size_t quick_records_max = 128;
inline constexpr std::size_t quick_bytes_max = std::size_t{256} << 10;

/// Whether the query is about more than `factor` times that. Counts no further.
bool takes_long(const state& from, const model::read_query& query,
                std::size_t factor = 1);

} // namespace praetor::storage
