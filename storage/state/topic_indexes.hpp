#pragma once

// Records when each topic and key last changed on this server. Many results
// report the index of a whole table, which all releases must agree on. Blocking
// queries use these indexes to recognize changes elsewhere in that table.
//
// Topics share a fixed number of slots, and nothing is known of the time before
// the last snapshot was loaded. Both can only make an index too high, which
// ends a wait early but never hides a change.

#include "storage/state/store.hpp"

#include <atomic>

namespace praetor::storage {

/// One thread writes, before it publishes the changed state. Any thread reads.
class topic_indexes {
public:
  /// Assumes that everything has changed in this state.
  void reset(const state& current);
  /// Requires an earlier `reset`.
  void record(const state& current, const model::change_set& changes);

  /// An index since which the result is unchanged; at most its `index_of`.
  modify_index last_change(const state& current,
                           const model::read_query& query) const;

private:
  static constexpr modify_index unknown = UINT64_MAX;
  // Readers use the slots only once `floor_` is known. A client agent has none.
  std::vector<std::atomic<modify_index>> slots_;
  std::atomic<modify_index> floor_{unknown};
};

} // namespace praetor::storage
