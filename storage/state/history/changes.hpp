#pragma once

// Queries of the journal: what changed, the versions of a key, and the keys as
// they were at an index.

#include "protocol/model/acl/permitted.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

bool is_of_journal(const model::read_query& query);

/// The client of a query for changes. Its ACLs apply before the selectors and
/// the limits do, so hidden changes neither match nor count.
struct journal_reader {
  const model::authorizer* who = nullptr; // null: sees everything
  model::read_rules rules = {};
  bool is_stream = false;
};

/// The answer, whose index is the one to go on from.
model::read_answer evaluate_journal(const state& from,
                                    const model::read_query& query,
                                    const journal_reader& reader = {});

/// The index of the newest change that the query is about. Changes up to
/// `known` are not looked at again.
modify_index journal_index(const state& from, const model::read_query& query,
                           modify_index known = 0);

/// The index after which the filter wants changes.
modify_index start_of(const state& from, const model::change_filter& by);

/// The index of the newest change after `since` that matches, or else `since`.
/// A subscriber that is far behind gets the newest index without a search, and
/// so a response that may have nothing but that index.
modify_index newest_match(const state& from, const model::change_filter& by,
                          modify_index since, modify_index known = 0);

/// The entries below a prefix as they were after the change at an index.
/// Nothing if the journal does not reach back so far. The result is correct
/// only for the keys that `reader` may read.
std::optional<model::kv_list>
keys_at(const state& from, std::string_view prefix, modify_index at,
        const model::authorizer* reader = nullptr);

} // namespace praetor::storage
