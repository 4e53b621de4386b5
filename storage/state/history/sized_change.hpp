#pragma once

#include "protocol/model/change.hpp"

namespace praetor::storage {

struct sized_change {
  model::change change;
  /// Counts toward the journal's size limit; see `change_cost`.
  std::uint64_t cost = 0;
  /// The cost plus the new version: the memory of a change that was decoded.
  std::uint64_t weight = 0;
};

/// The most changes in one block.
inline constexpr std::size_t block_changes_max = 256;

} // namespace praetor::storage
