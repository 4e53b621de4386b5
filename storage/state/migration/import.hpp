#pragma once

// The payload of `migration_command::verb_of::copy`: records from Consul, which
// are stored with their own indexes so that check-and-set and blocking queries
// continue on this side.

#include "protocol/model/change.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

struct import_batch {
  /// Later changes get an index above this one. The records of a batch need the
  /// floor of an earlier batch.
  modify_index index_floor = 0;
  /// Each stores `after` if it has one, and otherwise removes `before`.
  std::vector<model::change> records;
  std::map<std::string, modify_index> tombstones;
  modify_index keys_changed = 0;  // the index of Consul's KV table
  modify_index acl_bootstrap = 0; // 0: unchanged
  std::string authority;          // the encoded CA; empty: unchanged
  std::string migration;          // the encoded record; empty: unchanged
};

std::string encode_import(const import_batch& batch);
result<import_batch> decode_import(std::string_view bytes);

/// Fails if the record does not fit into a log entry, or would not be decoded
/// from it. Such a record would fail its whole batch.
status check_importable(model::change_kind kind, const void* record);

/// Divides a batch into parts that do not delay other log entries.
std::vector<import_batch> split_import(import_batch whole);

/// Applies all but `batch.migration`. An error changes nothing.
status apply_import(state& on, modify_index at, const import_batch& batch,
                    model::change_set& changes);

/// Completes the change of the home that the migration record now shows.
void apply_home_change(state& on, modify_index at, model::change_set& changes);

} // namespace praetor::storage
