#pragma once

// The snapshot records of peerings and imported services (FORMATS.md).

#include "storage/state/store.hpp"

#include <functional>

namespace praetor::storage {

/// Takes a record's position and its bytes, and returns whether to continue.
using peering_record_visitor =
    std::function<bool(const std::string&, const std::string&)>;

/// Starts with the first record whose position is not before `from`.
void each_peering_record_from(const state& source, std::string_view from,
                              const peering_record_visitor& visit);

status restore_peering_record(state& into, std::string_view bytes);

} // namespace praetor::storage
