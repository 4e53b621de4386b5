#pragma once

// Majorities of the voters: who wins an election and what is committed. Answers
// of non-voters never count.

#include "protocol/base/ids.hpp"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <span>
#include <vector>

namespace praetor::raft {

/// The smallest number such that any two sets of so many voters share one.
std::size_t majority(std::size_t voters);

enum class ballot : unsigned char { open, won, lost };

/// The state of an election. `votes` has true for a granted vote, false for a
/// refused one, and nothing for a voter that has not answered.
ballot count_votes(const std::vector<node_id>& voters,
                   const std::map<node_id, bool>& votes);

/// The highest value that a majority has reached, given one for each voter.
/// Changes their order.
template <class Value>
Value majority_value(std::span<Value> reached) {
  auto needed = majority(reached.size());
  auto place = reached.begin() + static_cast<std::ptrdiff_t>(needed - 1);
  // Insertion sort: there is a handful, and a leader asks after each message.
  for (std::size_t i = 1; i < reached.size(); ++i)
    for (auto at = i; at > 0 && reached[at - 1] < reached[at]; --at)
      std::swap(reached[at - 1], reached[at]);
  return *place;
}

} // namespace praetor::raft
