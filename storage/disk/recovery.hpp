#pragma once

// Recovers a server's state after a start: from the newest readable snapshot,
// if the log continues it. A damaged snapshot is always reported. An older one
// replaces it only if the log has every entry since, because otherwise
// committed changes would be lost silently.

#include "storage/disk/snapshot_file.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

class history_store;

/// The entries that the log has; both indexes are 0 if it never had any.
struct log_reach {
  log_index first; // one past the last if all were removed
  log_index last;
};

struct recovered_state {
  /// The state as of the snapshot; empty and of index 0 if there is none.
  storage::state state;
  snapshot_meta meta;
  /// The errors of the snapshots that could not be read.
  std::vector<std::string> damaged;
};

/// Renames damaged snapshots once the state was recovered without them.
result<recovered_state> recover_state(disk& on, const std::string& directory,
                                      log_reach log,
                                      history_store* history = nullptr);

} // namespace praetor::storage
