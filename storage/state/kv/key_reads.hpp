#pragma once

// Keys below a prefix, which lie in all shards.

#include "storage/state/store.hpp"

namespace praetor::storage {

/// The index of the last change of any key.
modify_index kv_changed(const state& from);

/// The entries with a prefix from all shards, in byte order, and the index of
/// the newest change there.
struct merged_entries {
  model::kv_list entries;
  modify_index changed = 0;
};
merged_entries merge(const state& from, std::string_view prefix);

/// The ends of the keys with a prefix; null if they all last.
std::shared_ptr<const model::time_limits> limits_below(const state& from,
                                                       std::string_view prefix);

/// The index of the last change of any key or of its end.
modify_index kv_or_limit_changed(const state& from);

/// The index of the newest change there, without a list of the entries.
modify_index prefix_changed(const state& from, std::string_view prefix);

/// The changes that wake a blocking query in this state. A list of a prefix
/// without keys watches the nearest enclosing folder that has keys, much as
/// Consul watches the nearest node of its radix tree. Spring Cloud Consul polls
/// several prefixes in turn, and relies on that.
model::interest interest_of(const state& from, const model::read_query& query);

/// The keys with a prefix, cut after the first separator that follows it, and
/// each once.
model::key_list fold_keys(const state& from, std::string_view prefix,
                          std::string_view separator);

} // namespace praetor::storage
