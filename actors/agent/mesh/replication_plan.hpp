#pragma once

#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/mesh_table.hpp"

namespace praetor::actors {

/// The mesh data that a secondary datacenter replicates from the primary.
enum class replicated_data : std::uint8_t { config_entries, intentions, roots };

/// Computes the changes that make `local` equal to the primary datacenter's
/// data, in the order in which they must be applied. `primary_json` is the
/// primary's API response; if it is malformed, there are no changes.
std::vector<model::mesh_change>
plan_replication(replicated_data data, const storage::mesh_table& local,
                 const std::string& primary_json);

} // namespace praetor::actors
