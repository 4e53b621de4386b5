#pragma once

#include "storage/state/restore/partial_restore.hpp"

namespace praetor::storage {

/// What a whole restore does to the records of one kind. The plan has no
/// commands.
struct restored_kind {
  std::string name; // "keys"
  restore_plan plan;
};

/// Compares a snapshot with the current state. Omits the kinds that neither
/// has.
std::vector<restored_kind> preview_restore(const state& archived,
                                           const state& current);

} // namespace praetor::storage
