#pragma once

#include "http/api_response.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/mesh/mesh_table.hpp"

namespace praetor::actors {

/// The mesh data that a secondary datacenter replicates from the primary.
enum class replicated_data : std::uint8_t { config_entries, intentions, roots };

struct replication_plan {
  std::vector<model::mesh_change> changes;
  /// A record that cannot be decoded is a failure. Its replica stays as it is,
  /// and the other records are still replicated.
  status outcome = {};
};

/// Computes the changes that make `local` equal to the primary datacenter's
/// data, in the order in which they must be applied.
replication_plan plan_replication(replicated_data data,
                                  const storage::mesh_table& local,
                                  const http::api_response& primary);

/// The body of a request to /v1/internal/acl/authorize for the permissions that
/// a complete list of intentions or config entries needs.
std::string replication_permissions(replicated_data data);

/// Fails unless the response to that request grants them.
status check_replication_permissions(const http::api_response& response);

/// For a list that may be incomplete. Returns whether there were deletions.
bool drop_deletions(replication_plan& plan);

/// The record that a change concerns, for error messages.
std::string replicated_record_name(const model::mesh_change& change);

} // namespace praetor::actors
