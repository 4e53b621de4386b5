#pragma once

// Writes a whole state to a snapshot file, and reads it back.

#include "storage/disk/history/history_store.hpp"
#include "storage/state/codec.hpp"

namespace praetor::storage {

/// Writes a snapshot that contains its change history.
status write_state(disk& on, const std::string& directory,
                   const snapshot_meta& meta, const state& contents);

/// Decodes all chunks. With a store, the history moves to disk while it
/// is decoded, so that it is never in memory as a whole.
result<state> decode_snapshot(snapshot_reader& reader, state_decoder&& decoder,
                              history_store* history);

} // namespace praetor::storage
