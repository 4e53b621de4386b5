#pragma once

// The parts of the discovery chain compiler that need none of its state.

#include "protocol/model/expansion_limits.hpp"
#include "protocol/model/mesh/discovery_chain.hpp"

namespace praetor::model {

/// Limits for nested splitters and for the parts of one split. Applying the log
/// checks them, so their values must not change.
inline constexpr std::size_t chain_depth_max = 64;
inline constexpr std::size_t chain_splits_max = 4096;

/// Rejects cycles, merges nested splitters and drops the unreachable nodes.
status flatten_chain(compiled_chain& chain, const expansion_budget& budget);

/// Copies the load balancers of the resolver entries into a flattened chain.
void add_load_balancers(compiled_chain& chain, const entry_source& entries);

/// Replaces the origins of splits by their merged definitions, and marks the
/// targets that transparent proxies dial directly.
void add_definitions(compiled_chain& chain, const entry_source& entries);

/// Rejects the parts of a resolver that a service with an external SNI lacks.
status check_external(const std::string& service, const service_resolver& body);

/// What a split or a resolver (or null) adds to each route that leads to it.
std::size_t header_change_bytes(const service_split& split);
std::size_t hash_policy_bytes(const config_entry_ptr& resolver);

/// "a -> b -> a"
std::string joined_steps(const std::vector<std::string>& steps);
error chain_too_large(const std::string& service,
                      const expansion_budget& budget);

} // namespace praetor::model
