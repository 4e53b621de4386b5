#pragma once

// Peerings and imported services as a value. Each peer has its own catalog, so
// that no query of the local catalog can return an imported record.

#include "protocol/model/peering/peering_change.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

struct peer_data {
  model::peering_ptr peering;     // never null
  model::trust_bundle_ptr bundle; // null until the peer has sent one
  /// The services that the peer exports; never null.
  std::shared_ptr<const std::vector<std::string>> service_names =
      std::make_shared<const std::vector<std::string>>();
  catalog_table catalog;
  std::uint64_t catalog_bytes = 0; // for the quota
  /// When `peering->state` last changed. Other updates of the record wake no
  /// queries of the catalog.
  modify_index state_changed = 0;
};
using peer_data_ptr = std::shared_ptr<const peer_data>;

struct peering_table {
  radix_tree<peer_data_ptr> peers; // by name
  modify_index changed = 0;        // anything but the catalogs
};

/// An empty table if the state has none.
const peering_table& peerings_of(const state& from);

// Both return null if there is no such peering. Names ignore letter case.
peer_data_ptr find_peer(const state& from, std::string_view name);
peer_data_ptr find_peer_by_id(const state& from, std::string_view id);
/// Sorted by name.
std::vector<peer_data_ptr> all_peers(const state& from);

/// The local catalog if `peer` is empty, and an empty one for an unknown peer.
const catalog_table& catalog_of(const state& from, std::string_view peer);

/// False if a check-and-set did not match. An error changes nothing.
result<bool> apply_peering(state& on, modify_index at,
                           const model::peering_command& command,
                           model::change_set& changes);

} // namespace praetor::storage
