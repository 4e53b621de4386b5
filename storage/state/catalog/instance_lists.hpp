#pragma once

// Builds the list of a service's instances with their nodes and checks, and
// updates such a list from the journal at a cost that follows the changes.

#include "protocol/model/discovery/zones.hpp"
#include "storage/state/store.hpp"

#include <set>

namespace praetor::storage {

struct instance_source {
  std::string service;
  std::string peer; // empty: the local catalog
  /// Selects the service's proxies and Connect-native instances.
  bool is_mesh = false;
};

/// Sorted by node and ID.
model::entry_list list_instances(const state& from,
                                 const instance_source& source);

/// The folded names of the nodes whose entries may have changed after `since`,
/// apart from the output of checks. Nothing if the journal cannot tell, or if
/// it is faster to list `size` instances again.
std::optional<std::set<std::string>>
changed_nodes(const state& from, const instance_source& source,
              modify_index since, std::size_t size);

/// Replaces the entries of one node with the current ones, also in `zones`.
void refresh_node(const state& from, const instance_source& source,
                  const std::string& folded_node, model::entry_list& entries,
                  model::subset_censuses& zones);

} // namespace praetor::storage
