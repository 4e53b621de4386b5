#pragma once

// A source is the list of all records of one service, check state or key
// prefix. Queries that differ in filters and tokens select from the same one.

#include "storage/state/store.hpp"
#include "storage/state/views/record_list.hpp"

namespace praetor::storage {

/// Whether each element of the result is one record, in an order that rarely
/// depends on other records.
bool is_listable(const model::read_query& query);

/// The query without the parameters that select records.
model::read_query source_query(const model::read_query& query);

enum class list_outcome : std::uint8_t {
  current,
  takes_long, // for an event loop
  unlistable, // the result must be rendered whole
};

struct list_budget {
  bool is_quick = false; // on an event loop
  std::size_t weight_max = SIZE_MAX;
};

/// Updates a source that was current at the index `since`, which is 0 for a new
/// one. After any other outcome than `current`, the list is unusable.
list_outcome update_source(record_list& list, modify_index since,
                           const state& from, const model::read_query& query,
                           list_budget budget);

} // namespace praetor::storage
