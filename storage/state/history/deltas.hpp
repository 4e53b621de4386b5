#pragma once

// Lists of keys and of instances as the difference to an earlier answer. The
// journal says which records changed since, and the state what they are now.

#include "protocol/model/acl/authorizer.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// Whether the query wants a difference, and the journal can tell it.
bool has_delta(const state& from, const model::read_query& query);

/// Whether the query has a delta of which `reader` may see nothing.
bool has_hidden_delta(const state& from, const model::read_query& query,
                      const model::authorizer& reader);

/// The keys below the prefix that changed.
model::read_answer changed_keys(const state& from,
                                const model::read_query& query);
/// The index of the newest of these changes.
modify_index changed_keys_index(const state& from,
                                const model::read_query& query);

/// Takes the instances out of the answer that have not changed.
void keep_changed_instances(const state& from, const model::read_query& query,
                            model::read_answer& answer);

using whole_reader = model::read_answer (*)(const state&,
                                            const model::read_query&);
/// The delta if the journal has all changes for it, and else the whole result.
model::read_answer delta_or_whole(const state& from,
                                  const model::read_query& query,
                                  whole_reader read_whole);

} // namespace praetor::storage
