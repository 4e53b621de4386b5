#pragma once

// Keys as they were at an earlier index: what a restore has to change, and the
// command that changes it.

#include "storage/state/store.hpp"

namespace praetor::storage {

/// The keys that the restore is about, as they were after the change at an
/// index. An error if the journal no longer has one of them.
result<model::kv_list>
keys_then(const state& now, const model::keys_restore& what, modify_index at);

/// The index of the newest change of any of these keys, deleted ones included.
modify_index newest_change(const state& now, const model::keys_restore& what);

/// The restore with those keys that differ. It is accepted only as long as
/// nobody writes any key there.
model::keys_restore differing_keys(const state& now, model::keys_restore what,
                                   const model::kv_list& then);

/// The restore with all keys, which is accepted whatever is written meanwhile.
model::keys_restore all_keys(model::keys_restore what,
                             const model::kv_list& then);

/// Applies the command: all of it, or nothing. The results are the versions
/// that gave way, without their values; the version of a new key has the
/// indexes 0. A result with a session is a locked key that was left as it is.
void restore_keys(state& on, modify_index at, const model::keys_restore& what,
                  model::change_set& changes, model::outcome& out);

} // namespace praetor::storage
