#pragma once

// Checks what a command would expand to in a state, before it is proposed
// (protocol/model/expansion_limits.hpp).

#include "storage/state/store.hpp"

namespace praetor::storage {

status check_expansions(const state& current, const model::command& command);

/// Only the part of that check which bounds the cost of applying the command.
status check_apply_cost(const state& current, const model::command& command);

/// Whether the command and a concurrent one could each pass the check and still
/// be costly to apply. The leader checks such commands again, one at a time.
bool needs_serial_check(const state& current, const model::command& command);

} // namespace praetor::storage
