#pragma once

// Checks the answers to a client that follows a key or a prefix by blocking
// queries against the changes that were applied:
//
//   - the index is never 0 and never decreases;
//   - each answer is the state at its index;
//   - a query with index i is answered as soon as the watched keys change after
//     i, with a greater index, or when its wait time ends. Changes in between
//     may be skipped, as in Consul, but not the last one.

#include "actors/sim/check/history.hpp"

#include <optional>
#include <string>
#include <vector>

namespace praetor::actors::sim {

/// One change of the key/value store. All changes of a transaction have the
/// same index.
struct applied_change {
  modify_index index = 0;
  std::string key;
  std::optional<std::string> value; // none: removed
  instant at{};                     // when the first node applied it
};

struct watch_answer {
  modify_index asked = 0; // the query's index; 0: answered at once
  instant asked_at{};
  modify_index returned = 0;
  instant returned_at{};
  bool is_timeout = false; // the wait time ended
  std::vector<row> rows;   // in the order of the keys
};

/// One client's successive queries of one key or prefix, without failed ones.
struct watch {
  std::uint32_t client = 0;
  std::string key; // or the prefix
  bool is_prefix = false;
  bool is_stale = false; // a node that lags may answer
  std::vector<watch_answer> answers;
  /// The query without an answer at the end of the run.
  std::optional<watch_answer> waiting;
};

struct watch_limits {
  /// The longest time between a change and the answer to a waiting client. It
  /// must be above the time that elections and repairs take in the run.
  span delay_max = std::chrono::seconds(10);
};

struct watch_verdict {
  bool is_ok = true;
  std::string why;
  std::size_t answer = 0;    // the position of the wrong answer
  std::size_t seen = 0;      // changes with an answer of their own
  std::size_t coalesced = 0; // changes skipped for a later one
  /// Answers with a new index but the same state, which are allowed but costly.
  std::size_t idle_wakes = 0;
};

/// `changes` are sorted by index. `end` is the end of the run.
watch_verdict check_watch(const std::vector<applied_change>& changes,
                          const watch& what, instant end,
                          const watch_limits& limits = {});

} // namespace praetor::actors::sim
