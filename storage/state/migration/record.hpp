#pragma once

// The migration record in the state, and the fence that it puts on writes.

#include "protocol/model/migration/migration.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// Returns false if the check-and-set fails. `at` is the index of the change.
result<bool> apply_migration(state& on, modify_index at,
                             const model::migration_command& command,
                             model::change_set& changes);

/// Reads the record from a snapshot.
status restore_migration(state& on, std::string_view bytes);

/// Whether this state rejects the commands that write homed data.
inline bool is_fenced(const state& on) {
  return on.migration &&
         on.migration->phase != model::migration_phase::cut_over;
}

/// The failure of a command that the fence rejects.
error fenced_write();

} // namespace praetor::storage
