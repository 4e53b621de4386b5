#pragma once

// The operator's rate limits. They expire like keys with a TTL.

#include "storage/state/store.hpp"

namespace praetor::storage {

using client_limit_ptr = std::shared_ptr<const model::client_limit>;

struct client_limit_table {
  radix_tree<client_limit_ptr> records; // by ID
  limit_table deadlines;                // of the same IDs

  client_limit_ptr find(std::string_view id) const {
    const auto* found = records.find(id);
    return found != nullptr ? *found : nullptr;
  }
};

/// Returns an empty table if the state has none.
const client_limit_table& client_limits_of(const state& from);

/// Returns false if the command lifts a limit that does not exist.
result<bool> apply_client_limit(state& on, modify_index at,
                                const model::client_limit_set& command,
                                model::change_set& changes);
void expire_client_limits(state& on, wall_ns upto, model::change_set& changes);

/// Adds a record of a snapshot.
status restore_client_limit(state& on, model::client_limit limit);

} // namespace praetor::storage
