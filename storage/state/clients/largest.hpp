#pragma once

#include "protocol/model/stored_usage.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

struct largest_query {
  std::size_t limit = 0;                     // of each list
  const model::authorizer* reader = nullptr; // null if ACLs are disabled
  bool lists_need_rights = false;
};

/// Sums the readable keys by their first one and two path segments, and the
/// readable instances and checks by service. It visits all of them, so it must
/// not run on a loop. Its memory is bounded.
model::stored_usage find_largest(const state& from, const largest_query& query);

} // namespace praetor::storage
