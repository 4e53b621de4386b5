#pragma once

// Finds in the history when a node or an instance began to fail, and why.

#include "protocol/model/change.hpp"
#include "protocol/model/health_summary.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// Considers only the changes that `who` may read; null reads all.
model::failure_onset find_onset(const state& from,
                                const model::health_subject& failing,
                                const model::authorizer* who);

} // namespace praetor::storage
