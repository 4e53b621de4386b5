#pragma once

// Transactions: operations on keys and on the catalogue. Each sees the results
// of those before it.

#include "protocol/model/acl/authorizer.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// Runs all operations, even after an error, to report what is wrong with each.
/// If there was an error, `out` has no results and the state is unusable: the
/// caller must restore the previous one.
void run_transaction(state& on, modify_index at,
                     const model::transaction& transaction,
                     model::change_set& changes, model::outcome& out);

/// The outcome of a transaction that only reads, with the results that the
/// token may see; no others are copied. `who` is null without ACLs.
model::outcome read_transaction(const state& from,
                                const model::transaction& transaction,
                                const model::authorizer* who = nullptr);

/// Releases or removes the keys that ended sessions have locked.
void release_locks(state& on, modify_index at,
                   const std::vector<model::session>& ended,
                   model::change_set& changes, model::outcome& out);

} // namespace praetor::storage
