#pragma once

// Changes the catalog of one peer.

#include "storage/state/peering/table.hpp"

namespace praetor::storage {

/// What a record counts towards `imported_bytes_max`.
std::uint64_t quota_bytes(const model::node& record);
std::uint64_t quota_bytes(const model::service& record);
std::uint64_t quota_bytes(const model::check& record);

/// Applies the upserts and removals of a batch. After an error, `changes` is
/// unchanged and the caller must discard `peer`.
status import_instances(peer_data& peer, modify_index at,
                        model::peering_import batch,
                        model::change_set& changes);

/// An imported service gets a virtual IP with its first proxy, and loses it
/// with its last proxy or instance. `before` is the peer's previous catalog.
void update_imported_virtual_ips(state& on, modify_index at,
                                 const std::string& peer,
                                 const catalog_table& before,
                                 model::change_set& changes);

} // namespace praetor::storage
