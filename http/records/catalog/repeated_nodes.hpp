#pragma once

// A list of instances repeats each node, and its checks, for every instance.

#include "protocol/model/query.hpp"

namespace praetor::http {

/// Fails if the repetitions exceed `repeated_bytes`. Nodes of a usual size do
/// not count, so that a large cluster stays readable.
status check_repeated_nodes(const model::entry_list& entries, bool with_checks);

} // namespace praetor::http
