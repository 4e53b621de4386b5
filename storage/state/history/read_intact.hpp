#pragma once

#include "storage/state/store.hpp"

namespace praetor::storage {

/// Returns `read(from)`. A scan of the journal skips unreadable blocks, so the
/// result could have a gap. In that case the read is repeated with a journal
/// that begins after those blocks.
template <class Read>
auto read_intact(const state& from, Read read) {
  auto result = read(from);
  if (!from.journal.has_unreadable())
    return result;
  for (auto intact = from; intact.journal.has_unreadable();) {
    intact.journal.drop_unreadable();
    result = read(intact);
  }
  return result;
}

} // namespace praetor::storage
