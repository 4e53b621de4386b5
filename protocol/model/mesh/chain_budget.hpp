#pragma once

// Validates and measures discovery chains without building them.

#include "protocol/model/expansion_limits.hpp"
#include "protocol/model/mesh/discovery_chain.hpp"

namespace praetor::model {

/// The protocol of a valid chain. By default the chain may have any size,
/// because stored logs must replay to the same state.
result<std::string> chain_protocol(const std::string& service,
                                   const entry_source& entries,
                                   expansion_budget budget = {});

/// Fails only above `chain_bytes`. An invalid chain counts up to its error.
result<std::size_t> measure_chain(const std::string& service,
                                  const entry_source& entries);

/// Checks the size of every chain that a put or a removal (null) affects, and
/// so bounds the cost of `check_change`.
status check_chain_sizes(const entry_source& entries, entry_kind kind,
                         const std::string& name, const config_entry_ptr& next);

} // namespace praetor::model
